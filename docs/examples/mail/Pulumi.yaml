name: order-mail
description: Mails a customer when an order is paid, fails or is dispatched
runtime:
  name: python
  options:
    virtualenv: .venv
config:
  eventBusName:
    type: string
    description: Cesta's stack output of that name
  sender:
    type: string
    description: the From address, verified in SES, with or without a name, as in Loja <loja@example.com>
  addressFunctionArn:
    type: string
    description: your Lambda function that knows an order's e-mail address
  alarmTopicArn:
    type: string
    description: your SNS topic that hears of mails that could not be sent; not Cesta's, which takes only its own alarms
  permissionsBoundary:
    type: string
    default: ""
    description: for the function's role, if your account demands one
