"""The Lambda functions of the order saga: one module for each step, and packages for what they share."""

import gc
import os
from typing import Final

ON_LAMBDA: Final = "AWS_LAMBDA_FUNCTION_NAME" in os.environ
GC_THRESHOLDS: Final = gc.get_threshold()

if ON_LAMBDA:
    # Imports leave hardly any garbage, and looking for it takes a twelfth of a cold start. `aws.initialise` ends this.
    gc.set_threshold(250_000)
