# Configuration of signalbox-worker.service. All keys are in docs/reference/configuration.md.
# The unit sets data-dir to /var/lib/signalbox-worker.

# The gRPC addresses of the servers. Required.
# join: [10.0.0.1:7070, 10.0.0.2:7070, 10.0.0.3:7070]

# For a secured cluster. Put the token in worker.env.
# join-token: env:SIGNALBOX_JOIN_TOKEN

# worker:
#   slots: 16
#   labels: [gpu]

log:
  level: INFO
  format: text
