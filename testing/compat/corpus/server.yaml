retention: 36500d
fake: true
docker: {host: none}
# Few slots keep the number of SQL processes low.
worker: {slots: 2, labels: [disk=ssd]}
queues: {etl: {concurrency: 1}}
# The variable is not set, so no alert is sent.
alerts: {ops: {url: "env:UNSET_ALERT_URL"}}
