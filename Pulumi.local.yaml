config:
  aws:region: us-east-1
  cesta:gateways: simulator
  # No such profile exists, and AWS's provider stops when it looks for it. So no command on this stack reaches an account,
  # whatever credentials you have. The provider of `cesta local` needs none.
  aws:profile: "none, as this stack is on your laptop. Run: cesta local"
  # `cesta local` puts the simulator's address here, on the port it got.
  cesta:gatewayUrl: http://127.0.0.1:8080
  # Only this machine can call it.
  cesta:authorizer: none
  cesta:unsafeOpenDoors: true
  cesta:warehouse: true
  cesta:disposable: true
  cesta:logRetentionDays: 1
  # The emulator writes no access log.
  cesta:accessLogs: none
  # As many as one machine brings to their ends: each execution that waits costs the emulator three threads.
  cesta:ordersPerSecond: 15
  cesta:pix: true
  # Long enough to pay by hand on a busy machine. To watch a Pix expire: cesta local --set paymentWaitSeconds=20
  cesta:paymentWaitSeconds: 300
