name: legacy
schedule: {start_date: "2026-01-01", interval: "@once"}
task: {name: greeter}
dependencies: [{job: greet}]
