# Schedules start in 2099, so only backfills and manual runs use them.
name: schedule-calendar
x-days: []
schedule: {cron: "0 6 * * *", start: 2099-01-01, end: 2099-12-31, calendar: {holidays: [2099-01-02], weekend: [sun]}, business-day: [2, last], days-after: 1, overlap: skip}
window: {size: 1M, truncate: month, model: calendar}
fake: exit 0
---
name: schedule-every
x-days: []
schedule: {every: 18h, start: 2099-01-01, except: [2099-01-02], jitter: 10m, catchup: none, overlap: cancel}
window: {size: 2h, shift: -1h, truncate: hour, model: optimus-1}
fake: exit 0
---
name: schedule-exact
x-days: []
schedule: {cron: "30 2 * * *", timezone: Europe/Berlin, start: 2099-03-28, dst: exact, overlap: allow}
window: {size: 24h, truncate: week, model: optimus-2}
fake: exit 0
---
name: schedule-once
x-days: []
schedule: {cron: "30 2 * * *", timezone: Europe/Berlin, start: 2099-03-28, dst: once, overlap: queue}
window: {size: 1d, truncate: none}
fake: exit 0
---
name: schedule-year
x-days: []
schedule: {cron: "@yearly", start: 2099-01-01}
window: {size: 12M, truncate: year}
after: {jobs: schedule-once, timeout: 6h}
fake: exit 0
---
# The backfill waits at its second day during the upgrade.
name: backfill-state-active
x-day-1: [{backfill: {from: 2024-03-02, to: 2024-03-04, beforeStart: true}}]
x-day-2: [{approve: {task: hold, author: ada}}, {run: {params: {tick: "2024-03-09T03:00:00Z"}}}]
schedule: {cron: "0 3 * * *", start: 2099-01-01}
window: {size: 1d, truncate: day}
tasks:
  hold: {if: 'params.window_date == "2024-03-02"', wait-for: {approval: Continue}}
  load:
    needs: hold
    when: none-failed
    state: {upto: 2024-02-29}
    env: {FROM: "${state.upto}"}
    script: echo "from $FROM"; echo "upto=$SIGNALBOX_PARAM_window_date" >>"$SIGNALBOX_VALUES"
---
name: backfill-state-new
x-day-1: [{run: {params: {tick: "2024-03-02T03:00:00Z"}}}]
x-day-2: [{backfill: {from: 2024-03-03, to: 2024-03-04, beforeStart: true, downstream: true}}, {run: {params: {tick: "2024-03-09T03:00:00Z"}}}]
schedule: {cron: "0 3 * * *", start: 2099-01-01}
window: 1d
state: {upto: 2024-02-29}
env: {FROM: "${state.upto}"}
script: echo "from $FROM"; echo "upto=$SIGNALBOX_PARAM_window_date" >>"$SIGNALBOX_VALUES"
---
name: backfill-downstream
x-days: []
schedule: {cron: "0 6 * * *", start: 2099-01-01}
window: 1d
after: {jobs: backfill-state-new}
command: [echo, "${params.window_date}", "${run.kind}", "${run.latest}"]
---
# Both backfills are for days before the dataset's first update.
name: backfill-dataset-active
x-day-1:
  - update: {dataset: recent, windowStart: "2024-06-01T00:00:00Z", windowEnd: "2024-06-02T00:00:00Z", fields: {rows: "7"}}
  - backfill: {from: 2024-03-02, to: 2024-03-04, beforeStart: true}
x-day-2: [{approve: {task: hold, author: ada}}]
x-until: 0.4.0
schedule: {cron: "0 3 * * *", start: 2099-01-01}
window: 1d
after: {datasets: recent}
tasks:
  hold: {if: 'params.window_date == "2024-03-01"', wait-for: {approval: Continue}}
---
name: backfill-dataset-new
x-day-1: [{update: {dataset: june, windowStart: "2024-06-01T00:00:00Z", windowEnd: "2024-06-02T00:00:00Z", fields: {rows: "7"}}}]
x-day-2: [{backfill: {from: 2024-03-02, to: 2024-03-03, beforeStart: true}}]
schedule: {cron: "0 3 * * *", start: 2099-01-01}
window: 1d
after: {datasets: june}
command: [echo, "${params.window_date}"]
---
name: wait-for-dataset
x-days: [wait, {run: {params: {tick: "2024-06-02T03:00:00Z"}}}]
schedule: {cron: "0 3 * * *", start: 2099-01-01}
window: 1d
tasks:
  ready: {wait-for: {dataset: june}}
---
# On the second day, it corrects the orders of a window, and fails to correct its customers. Then it loads the next window.
name: producer
x-day-1: [{run: {params: {tick: "2024-03-02T03:00:00Z"}}}]
x-day-2: [{run: {params: {tick: "2024-03-02T03:00:00Z", code: "1"}}}, {run: {params: {tick: "2024-03-03T03:00:00Z"}}}]
params: {code: "0"}
schedule: {cron: "0 3 * * *", start: 2099-01-01}
window: 1d
tasks:
  customers: {script: exit "$SIGNALBOX_PARAM_code", produces: customers, reads: shop}
  orders: {needs: customers, when: all-done, fake: exit 0, produces: orders}
---
name: consumer-all
x-days: []
on: {all: [orders, customers]}
freshness: {orders: 365d}
command: [echo, "${params.window_date}", "${run.kind}", "${run.latest}"]
---
name: consumer-any
x-days: []
on: {any: [orders, returns], windows: false}
command: [echo, "${run.updates.0.dataset}"]
---
name: event
x-days: [{event: {event: arrived, fields: {kind: orders}}}, {event: {event: arrived, fields: {kind: other}}}]
on: {event: arrived, if: params.kind == "orders"}
command: [echo, "${params.kind}", "${run.kind}"]
---
# Each day has its own bodies and ids, because a repeat is known for only 24 hours.
name: webhook-body
x-day-1: [{webhook: {ref: one}}]
x-day-2: [{webhook: {ref: two}}, wait, {webhook: {ref: two}}]
on: {webhook: {secret: token, header: X-Corpus-Secret, format: json, params: {ref: /ref}, rate: 100/s}}
command: [echo, "${params.ref}"]
---
name: webhook-id
x-day-1: [{webhook: {Records: [{n: 1, s3: {object: {key: a+b}}}]}}]
x-day-2: [{webhook: {Records: [{n: 2, s3: {object: {key: c+d}}}]}}, {webhook: {Records: [{n: 2, s3: {object: {key: e}}}]}}]
on: {webhook: {secret: token, header: X-Corpus-Secret, format: s3, params: {key: /s3/object/key}, id: /n}}
command: [echo, "${params.key}"]
