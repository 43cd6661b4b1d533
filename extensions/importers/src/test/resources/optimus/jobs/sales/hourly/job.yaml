version: 3
name: hourly
schedule: {start_date: "2026-01-01", interval: "0 * * * *"}
task: {name: bq2bq, window: {size: 2h}}
