version: 1
name: greet
schedule: {start_date: "2026-01-01", interval: ""}
task: {name: greeter, config: {GREETING: "it's a greeting"}}
hooks: [{name: sorry}, {name: thanks}, {name: hello}]
