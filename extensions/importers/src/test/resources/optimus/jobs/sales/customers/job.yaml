name: customers
schedule: {start_date: "2030-01-01", interval: "0 4 * * 1"}
behavior: {depends_on_past: true}
task: {name: bq2bq, window: {size: 168h, offset: "0", truncate_to: w}}
