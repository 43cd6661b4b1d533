version: 1
name: daily_orders
description: Orders of a day
schedule: {start_date: "2026-02-18", interval: "0 3 * * *"}
behavior: {catch_up: true}
task:
  name: bq2bq
  config:
    LOAD_METHOD: REPLACE
    FILTER: 'event_timestamp >= "{{.DSTART}}"'
    LAST: '{{ .DEND | toDate "2006-01-02T15:04:05Z07:00" | date_modify "-24h" | date "02.01.2006" }}'
    PASSWORD: "{{.secret.db_password}}"
  window: {size: 24h, offset: "0", truncate_to: d}
hooks:
  - {name: page}
  - {name: transporter, config: {TOPIC: orders, TABLE: "{{.task.LOAD_METHOD}}_{{ .DSTART | Date }}"}}
  - {name: predator}
  - {name: check, type: pre}
metadata:
  resource: {limit: {memory: 256Mi, cpu: 500m}}
