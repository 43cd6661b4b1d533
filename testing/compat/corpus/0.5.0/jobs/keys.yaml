name: load-keys
assets:
  # "Bestand\nKöln;10115;1.234,5;29.02.2024\n"
  stock.csv: {base64: QmVzdGFuZApL9mxuOzEwMTE1OzEuMjM0LDU7MjkuMDIuMjAyNAo=}
  rows.jsonl: "{\"id\": 1, \"tags\": [\"a\"]}\n{\"id\": 2, \"price\": 0.10}\n"
  rows.tsv.gz: {base64: H4sIAAAAAAACA8tM4cxLzE3lMuRM5AIASxhLeQwAAAA=}
  book.xlsx: {base64: UEsDBBQAAAAIALUOIl6U7PTVoAAAANQAAAATAAAAW0NvbnRlbnRfVHlwZXNdLnhtbF2PwQ6CMBBEf4X0augSDx4McPGuHvyBtV2ggXabdkX8ewFvniaTybzJ1I9PpFwsfgq5UYNIPANkM5DHrDlSWJOOk0dZbeohohmxJzhW1QkMB6EgpWwM1da3mVJyloo7Jrmip0bBMsGb0/hkHvXKUsXlV9p2G4UxTs6gOA4wB/u3WHLXOUOWzcuvFZ1jIrR5IBI/6V21RxcOGxjaGvYz7RdQSwMEFAAAAAgAtQ4iXin/l+KHAAAA7QAAAAsAAABfcmVscy8ucmVsc43POw7CMBAE0KtYPkA2oqBAjisaWsQFFrP+KLHXsh0Rbo/LgCgoRzN60qgrLdgCp+pDrmKLS6qT9K3lE0A1niLWgTOl3lguEVuPxUFGM6MjOIzjEcrekFrtTXF5TBKluL0y/QOztcHQmc0aKbUf/teiy1gctUluCzy5zHfmeeioBK3g451+A1BLAwQUAAAACAC1DiJe9hPpbo8AAADgAAAADwAAAHhsL3dvcmtib29rLnhtbI2PMQ7CMAxFrxL5ABgYGKq2EwszJwipS6LWcRQbwfGpWroz2f9/+X25fUudHiKT+/CctYNoVhpEDZHY60EK5SUZpbK3RdYnaqnkB41ExjOej8cLsk8ZNkJT/2HIOKZAVwkvpmwbpNLsLUnWmIpC364N+psue6YO7iZhArdat6GDE7japGXxgH2L+wnuX/VfUEsDBBQAAAAIALUOIl4Ta8MxgwAAAN4AAAAaAAAAeGwvX3JlbHMvd29ya2Jvb2sueG1sLnJlbHONzz0KAjEQhuGrhBxgZ7GwkCSVja14gSFONmE3P2RG1NubcgULy48XHvjMlTaUVAvH1Fi98lbY6ijSTgDsI2XkqTYqo4TaM8qYfYGGfsWF4DDPR+h7QzuzN9XlbjVqdXs3+geuISRP5+ofmYr88OFZ+8qRSAaKfSGxmqehaHAGvu64D1BLAwQUAAAACAC1DiJeNphfT5IAAADYAAAACAAAAHhsL3MueG1sTY9hCoMwDIWvIj2AUWH7MdLAYDfYCUrX2aJtJQ2646/6Q/wReO8lH4/glnkq3jlpfnFORSsvsjwAivUumtLmxaW6+WaORqrlEcrCznwOKM4wdN0doglJER7Zy4gh5Lw1rFVfU7uLZ68a0SqkOST3Fq55KIRC04gghLA7sHUqeeLDie9qpb69IazXQ7h0wvkM/QFQSwECFAMUAAAACAC1DiJelOz01aAAAADUAAAAEwAAAAAAAAAAAAAAgAEAAAAAW0NvbnRlbnRfVHlwZXNdLnhtbFBLAQIUAxQAAAAIALUOIl4p/5fihwAAAO0AAAALAAAAAAAAAAAAAACAAdEAAABfcmVscy8ucmVsc1BLAQIUAxQAAAAIALUOIl72E+lujwAAAOAAAAAPAAAAAAAAAAAAAACAAYEBAAB4bC93b3JrYm9vay54bWxQSwECFAMUAAAACAC1DiJeE2vDMYMAAADeAAAAGgAAAAAAAAAAAAAAgAE9AgAAeGwvX3JlbHMvd29ya2Jvb2sueG1sLnJlbHNQSwECFAMUAAAACAC1DiJeNphfT5IAAADYAAAACAAAAAAAAAAAAAAAgAH4AgAAeGwvcy54bWxQSwUGAAAAAAUABQA1AQAAsAMAAAAA}
tasks:
  csv:
    load: {file: stock.csv, delimiter: ";", encoding: windows-1252, decimal: ",", date-format: "%d.%m.%Y", skip: 1, names: [city, zip, kg, day], types: {zip: text}}
    into: {table: "stock_${vars.day}", mode: replace}
  jsonl: {load: rows.jsonl, into: {table: "jsonl_${vars.day}", mode: replace}}
  gzip: {load: rows.tsv.gz, into: {table: gzip, mode: append}}
  xlsx: {load: {file: book.xlsx, sheet: Stock}, into: {table: xlsx, mode: append}}
---
name: incremental
params: {customer: acme}
tasks:
  copy:
    state: {last: "0"}
    state-key: ${params.customer}
    sql: SELECT id, max(id) OVER () AS "values.last" FROM range(getvariable('vars.day')::INT * 3) t(id) WHERE id > getvariable('state.last')::INT
    into: {table: incremental, mode: append}
---
name: checks
alerts: {to: ops, on: [blocked, check]}
tasks:
  load:
    sql: CREATE OR REPLACE TABLE checked AS FROM range(getvariable('vars.day')::INT * 2) t(id)
    produces: ids
    descriptions: {ids: All ids.}
    checks:
      checked:
        - {not-null: id, dataset: ids, severity: error}
        - {unique: id, where: id > 0}
        - {name: no zero, sql: FROM checked WHERE id = 0, severity: warning}
  too-many: {needs: load, checks: {checked: [{rows: {min: 1, max: 3}}]}}
---
name: receiver
x-days: []
on: found
command: [echo, "${params.day}"]
---
name: separate
x-days: []
command: [echo, separate]
---
name: task-keys
tasks:
  send:
    sends: found
    script: |
      printf 'signalbox_event={"event": "found", "id": "%s", "fields": {"day": "%s"}}\n' "$SIGNALBOX_VAR_day" "$SIGNALBOX_VAR_day" >>"$SIGNALBOX_VALUES"
  set:
    sets-vars: rate
    script: printf 'signalbox_vars={"rate":"1.%s"}\n' "$SIGNALBOX_VAR_day" >>"$SIGNALBOX_VALUES"
  get: {needs: set, reads-vars: rate, script: echo "$SIGNALBOX_VAR_rate"}
  call: {job: separate, separate: true}
  fails: {script: echo report >report.txt; exit 1, artifacts: report.txt, artifacts-always: true, optional: true}
  report: {needs: fails, command: [cat, report.txt]}
  resources: {resources: {cpus: 0.5, memory: 64MiB, memory-max: 128MiB, processes: 20}, retries: 1, script: echo "$SIGNALBOX_CPUS $SIGNALBOX_MEMORY_BYTES"}
  dataset: {wait-for: {dataset: june, at: "2024-06-01T12:00:00Z"}}
  loop.a: {item-of: loop, wait-for: {delay: 1ms}}
---
name: renamed
renamed-from: former
x-day-2: [{apply: {"count:": "total:", "from: older": "from: count"}}, run]
tasks:
  count: {renamed-from: older, state: {n: "0"}, env: {N: "${state.n}"}, script: echo "n=$((N + 1))" >>"$SIGNALBOX_VALUES"}
---
name: schedule-airflow
x-day-1: []
x-day-2: [{backfill: {from: 2024-03-31, to: 2024-03-31}}]
schedule: {cron: "30 2 * * *", timezone: Europe/Berlin, start: 2099-03-28, backfill-start: 2024-01-01, dst: airflow}
command: [echo, "${params.tick}"]
---
name: observances-holidays
x-days: []
assets: {days.ics: "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20990102\nDESCRIPTION:Observance\nEND:VEVENT\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20990105\nEND:VEVENT\nEND:VCALENDAR\n"}
schedule: {cron: "0 6 * * *", start: 2099-01-01, calendar: {holidays: days.ics, observances: holidays}}
fake: exit 0
---
name: observances-business-days
x-days: []
assets: {days.ics: "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20990102\nDESCRIPTION:Observance\nEND:VEVENT\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20990105\nEND:VEVENT\nEND:VCALENDAR\n"}
schedule: {cron: "0 6 * * *", start: 2099-01-01, calendar: {holidays: days.ics, observances: business-days}}
fake: exit 0
---
name: more-systems
paused: true
tasks:
  identity:
    command: ["true"]
    identity:
      aws-role: arn:aws:iam::123456789012:role/etl
      azure-tenant: 00000000-0000-0000-0000-000000000001
      azure-client: 00000000-0000-0000-0000-000000000002
      google-provider: projects/1/locations/global/workloadIdentityPools/pool/providers/signalbox
      google-service-account: etl@example.iam.gserviceaccount.com
      files: {VAULT_TOKEN_FILE: vault}
  pod: {command: ["true"], container: busybox, runs-on: kubernetes, pod-template: large, resources: {gpu: 1}}
  freshness: {dbt: {command: source freshness, args: [--no-partial-parse]}}
  operation: {dbt: {command: run-operation, macro: grant}}
  window: {dbt: {event-time: window}}
---
# A run would need an earlier manifest.
name: dbt-state
x-days: []
dbt: {event-time: none, state: other-systems, defer: true}
