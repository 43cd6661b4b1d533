version: 2
name: monthly
schedule: {start_date: "2026-01-01", interval: "@monthly"}
task: {name: bq2bq, window: {size: 1M, offset: -1M, truncate_to: M}}
