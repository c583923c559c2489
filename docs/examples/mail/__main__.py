"""A rule on Cesta's bus, a queue, and the function in mail.py. It imports nothing of Cesta."""

import json
from email.utils import formataddr, parseaddr
from importlib.metadata import files
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

import pulumi
import pulumi_aws as aws

HERE = Path(__file__).parent
EVENTS = [
    "PedidoAguardandoPagamento",
    "PedidoPago",
    "PedidoFalhou",
    "PedidoDespachado",
    "RastreioAlterado",
    "PagamentoEstornado",
]
TIMEOUT = 60
DAY = 24 * 3600

config = pulumi.Config("order-mail")
name = f"order-mail-{pulumi.get_stack()}"
bus, sender, addresses = map(config.require, ("eventBusName", "sender", "addressFunctionArn"))
display_name, from_address = parseaddr(sender)
if "@" not in from_address or not from_address.isascii():
    raise pulumi.RunError('order-mail:sender must look like loja@example.com or "Loja" <loja@example.com>')
sender = formataddr((display_name, from_address))  # SES takes accents only MIME-encoded
topic = config.require("alarmTopicArn")
if topic.endswith("-saga-alertas"):
    raise pulumi.RunError("order-mail:alarmTopicArn must be a topic of your own: Cesta's takes only Cesta's alarms")


def code() -> pulumi.FileArchive:
    """mail.py and Powertools, which is pure Python. Lambda has boto3."""
    installed = [file for package in ("aws-lambda-powertools", "typing-extensions") for file in files(package)]
    sources = {"mail.py": HERE / "mail.py"} | {str(file): file.locate() for file in installed if file.suffix == ".py"}
    with ZipFile(HERE / "function.zip", "w") as archive:
        for path, source in sorted(sources.items()):
            entry = ZipInfo(path)  # without a date, so that unchanged code is not deployed again
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, source.read_bytes(), ZIP_DEFLATED)
    return pulumi.FileArchive(str(HERE / "function.zip"))


def allowing(*statements: dict[str, object]) -> pulumi.Output[str]:
    allowed = [{"Effect": "Allow", **statement} for statement in statements]
    return pulumi.Output.json_dumps({"Version": "2012-10-17", "Statement": allowed})


dlq = aws.sqs.Queue("dlq", name=f"{name}-dlq", message_retention_seconds=14 * DAY, sqs_managed_sse_enabled=True)
queue = aws.sqs.Queue(
    "events",
    name=name,
    visibility_timeout_seconds=6 * TIMEOUT,
    sqs_managed_sse_enabled=True,
    redrive_policy=pulumi.Output.json_dumps({"deadLetterTargetArn": dlq.arn, "maxReceiveCount": 10}),
)
aws.cloudwatch.MetricAlarm(
    "dlq",
    name=f"{name}-dlq",
    alarm_description=f"Order mails could not be sent. Read /aws/lambda/{name}, then redrive the queue.",
    namespace="AWS/SQS",
    metric_name="ApproximateNumberOfMessagesVisible",
    dimensions={"QueueName": dlq.name},
    statistic="Maximum",
    period=300,
    evaluation_periods=1,
    comparison_operator="GreaterThanThreshold",
    threshold=0,
    treat_missing_data="notBreaching",
    alarm_actions=[topic],
)

pattern = json.dumps({"source": ["cesta.pedidos"], "detail-type": EVENTS})
rule = aws.cloudwatch.EventRule("mail", name=name, event_bus_name=bus, event_pattern=pattern)
from_rule = {
    "Principal": {"Service": "events.amazonaws.com"},
    "Action": "sqs:SendMessage",
    "Condition": {"ArnEquals": {"aws:SourceArn": rule.arn}},
}
queue_policies = [
    aws.sqs.QueuePolicy(key, queue_url=each.url, policy=allowing({**from_rule, "Resource": each.arn}))
    for key, each in (("events", queue), ("dlq", dlq))
]
aws.cloudwatch.EventTarget(
    "mail",
    rule=rule.name,
    event_bus_name=bus,
    arn=queue.arn,
    dead_letter_config={"arn": dlq.arn},
    opts=pulumi.ResourceOptions(depends_on=queue_policies),
)

sent = aws.dynamodb.Table(
    "sent",
    name=name,
    billing_mode="PAY_PER_REQUEST",
    hash_key="id",
    attributes=[{"name": "id", "type": "S"}],
    ttl={"attribute_name": "expiration", "enabled": True},
)
log = aws.cloudwatch.LogGroup("mail", name=f"/aws/lambda/{name}", retention_in_days=30)
role = aws.iam.Role(
    "mail",
    name=name,
    assume_role_policy=allowing({"Principal": {"Service": "lambda.amazonaws.com"}, "Action": "sts:AssumeRole"}),
    permissions_boundary=config.get("permissionsBoundary") or None,
)
policy = aws.iam.RolePolicy(
    "mail",
    name=name,
    role=role.name,
    policy=allowing(
        {"Action": ["logs:CreateLogStream", "logs:PutLogEvents"], "Resource": pulumi.Output.concat(log.arn, ":*")},
        {"Action": ["sqs:DeleteMessage", "sqs:GetQueueAttributes", "sqs:ReceiveMessage"], "Resource": queue.arn},
        {"Action": [f"dynamodb:{verb}Item" for verb in ("Delete", "Get", "Put", "Update")], "Resource": sent.arn},
        {"Action": "lambda:InvokeFunction", "Resource": addresses},
        # By the sender: its identity may be an address or a domain, and may have a configuration set.
        # Every mail has a From address. IfExists is for the local stack, which does not fill that key.
        {
            "Action": "ses:SendEmail",
            "Resource": "*",
            "Condition": {"StringEqualsIfExists": {"ses:FromAddress": from_address}},
        },
    ),
)
function = aws.lambda_.Function(
    "mail",
    name=name,
    role=role.arn,
    runtime="python3.13",
    architectures=["arm64"],
    memory_size=256,
    timeout=TIMEOUT,
    handler="mail.handler",
    code=code(),
    environment={"variables": {"SENDER": sender, "ADDRESS_FUNCTION": addresses, "SENT_TABLE": sent.name}},
    opts=pulumi.ResourceOptions(depends_on=[policy]),
)
aws.lambda_.EventSourceMapping(
    "mail",
    event_source_arn=queue.arn,
    function_name=function.arn,
    function_response_types=["ReportBatchItemFailures"],
    # SES limits the mails a second. Raise this with your quota.
    scaling_config={"maximum_concurrency": 2},
)
pulumi.export("queueUrl", queue.url)
