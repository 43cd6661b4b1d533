version: 3
name: report
schedule: {start_date: "2026-01-01", interval: "0 8 * * *"}
task: {name: bq2bq, window: {size: 1w, shift_by: 3d}}
dependencies:
  - {job: daily_orders, type: intra}
  - {job: shop/customers, type: inter}
  - {job: other_project/rates, type: inter}
  - {http: {name: gate, url: "https://example.org/gate", params: {day: "a b"}, headers: {X-Key: abc}}}
