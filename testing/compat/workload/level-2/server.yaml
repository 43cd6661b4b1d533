worker: {labels: [disk=ssd]}
# The variable is not set, so alerts stay in the outbox.
alerts: {ops: {url: "env:UNSET_ALERT_URL", for: all, every-run: true}}
