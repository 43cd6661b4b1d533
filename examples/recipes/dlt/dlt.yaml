version: 2
strict: true
assets: [orders.py, requirements.txt]
python: orders.py
connections: api
datasource: warehouse
env: {RUNTIME__DLTHUB_TELEMETRY: "false"}
