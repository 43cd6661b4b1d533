name: load-keys
assets:
  # "Bestand\nKöln;10115;1.234,5;29.02.2024\n"
  stock.csv: {base64: QmVzdGFuZApL9mxuOzEwMTE1OzEuMjM0LDU7MjkuMDIuMjAyNAo=}
  rows.jsonl: "{\"id\": 1, \"tags\": [\"a\"]}\n{\"id\": 2, \"price\": 0.10}\n"
  rows.tsv.gz: {base64: H4sIAAAAAAACA8tM4cxLzE3lMuRM5AIASxhLeQwAAAA=}
  book.xlsx: {base64: UEsDBBQAAAAIAJsUIl4Loz7ZwAAAANYBAAATAAAAW0NvbnRlbnRfVHlwZXNdLnhtbK2RwWrDMAyGXyX4WmqVHXYYTS+9t4XtBTRbSUxsy8ha1779kozBKJReehJC/N/3g7Yf10K1uaSYa2sG1fIGUN1ACavlQnm6dCwJdVqlh4JuxJ7gZbN5BcdZKetaZ4bZbY9nEgmemhOKHjBRa+AS4Ztl/GQe7cQyzf43NHtbg6XE4FADZzhnf2Ncc9cFR57dV5oithYh9HUg0hTtMm3CkFczGO76q14j1WfbF+gj84BC/l0l5P7pBf6z/3rA8s7dD1BLAwQUAAAACACbFCJeKf+X4ocAAADtAAAACwAAAF9yZWxzLy5yZWxzjc87DsIwEATQq1g+QDaioECOKxpaxAUWs/4osdeyHRFuj8uAKChHM3rSqCst2AKn6kOuYotLqpP0reUTQDWeItaBM6XeWC4RW4/FQUYzoyM4jOMRyt6QWu1NcXlMEqW4vTL9A7O1wdCZzRoptR/+16LLWBy1SW4LPLnMd+Z56KgEreDjnX4DUEsDBBQAAAAIAJsUIl72E+lujwAAAOAAAAAPAAAAeGwvd29ya2Jvb2sueG1sjY8xDsIwDEWvEvkAGBgYqrYTCzMnCKlLotZxFBvB8alaujPZ/3/5fbl9S50eIpP78Jy1g2hWGkQNkdjrQQrlJRmlsrdF1idqqeQHjUTGM56PxwuyTxk2QlP/Ycg4pkBXCS+mbBuk0uwtSdaYikLfrg36my57pg7uJmECt1q3oYMTuNqkZfGAfYv7Ce5f9V9QSwMEFAAAAAgAmxQiXhNrwzGDAAAA3gAAABoAAAB4bC9fcmVscy93b3JrYm9vay54bWwucmVsc43PPQoCMRCG4auEHGBnsbCQJJWNrXiBIU42YTc/ZEbU25tyBQvLjxce+MyVNpRUC8fUWL3yVtjqKNJOAOwjZeSpNiqjhNozyph9gYZ+xYXgMM9H6HtDO7M31eVuNWp1ezf6B64hJE/n6h+Zivzw4Vn7ypFIBop9IbGap6FocAa+7rgPUEsDBBQAAAAIAJsUIl42mF9PkgAAANgAAAAIAAAAeGwvcy54bWxNj2EKgzAMha8iPYBRYfsx0sBgN9gJStfZom0lDbrjr/pD/BF47yUfj+CWeSreOWl+cU5FKy+yPACK9S6a0ubFpbr5Zo5GquURysLOfA4ozjB03R2iCUkRHtnLiCHkvDWsVV9Tu4tnrxrRKqQ5JPcWrnkohELTiCCEsDuwdSp54sOJ72qlvr0hrNdDuHTC+Qz9AVBLAwQUAAAACACbFCJePg4DJnQAAACKAAAADQAAAHhsL3N0eWxlcy54bWxFjbEKAyEQRH9F/ICsSXFFUMtA6jRpxVtjwFVx9+Dy92cgkG5m3gxjWT4FHxlR1E6lstNZpF8BOGakwKfWsU6S2qAg044XcB8YVv6OqMDFmAUovKv2NmIpz8Qqtq2K0+cZ7UnVjW4k99Vpo8Fb+LWm+r/7A1BLAwQUAAAACACbFCJehhJl9kcAAABIAAAAFAAAAHhsL3NoYXJlZFN0cmluZ3MueG1ssykuLlGoyM3JK7ZVyigpKbDS1y9OzkjNTSzWyy9IzQPKpOUX5SaWALlF6frFBUWpiSnFGampJbk5+kYGBmb6uYmZeUr6dgBQSwECFAMUAAAACACbFCJeC6M+2cAAAADWAQAAEwAAAAAAAAAAAAAAgAEAAAAAW0NvbnRlbnRfVHlwZXNdLnhtbFBLAQIUAxQAAAAIAJsUIl4p/5fihwAAAO0AAAALAAAAAAAAAAAAAACAAfEAAABfcmVscy8ucmVsc1BLAQIUAxQAAAAIAJsUIl72E+lujwAAAOAAAAAPAAAAAAAAAAAAAACAAaEBAAB4bC93b3JrYm9vay54bWxQSwECFAMUAAAACACbFCJeE2vDMYMAAADeAAAAGgAAAAAAAAAAAAAAgAFdAgAAeGwvX3JlbHMvd29ya2Jvb2sueG1sLnJlbHNQSwECFAMUAAAACACbFCJeNphfT5IAAADYAAAACAAAAAAAAAAAAAAAgAEYAwAAeGwvcy54bWxQSwECFAMUAAAACACbFCJePg4DJnQAAACKAAAADQAAAAAAAAAAAAAAgAHQAwAAeGwvc3R5bGVzLnhtbFBLAQIUAxQAAAAIAJsUIl6GEmX2RwAAAEgAAAAUAAAAAAAAAAAAAACAAW8EAAB4bC9zaGFyZWRTdHJpbmdzLnhtbFBLBQYAAAAABwAHALIBAADoBAAAAAA=}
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
