name: archive
schedule: {start_date: "2020-01-01", end_date: "2021-01-01", interval: "@daily"}
task: {name: greeter}
