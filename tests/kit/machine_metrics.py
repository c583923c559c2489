"""What Step Functions reports of a machine to CloudWatch."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any


def counted(cloudwatch: Any, machine: str, metric: str) -> int:
    """The metric's sum over the last day."""
    now = datetime.now(UTC)
    points = cloudwatch.get_metric_statistics(
        Namespace="AWS/States",
        MetricName=metric,
        Dimensions=[{"Name": "StateMachineArn", "Value": machine}],
        StartTime=now - timedelta(days=1),
        EndTime=now + timedelta(minutes=1),
        Period=3600,
        Statistics=["Sum"],
    )["Datapoints"]
    return int(sum(point["Sum"] for point in points))
