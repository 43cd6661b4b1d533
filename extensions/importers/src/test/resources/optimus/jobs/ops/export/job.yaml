name: export
schedule: {start_date: "2026-01-01", interval: "30 5 * * *"}
behavior:
  notify: [{on: sla_miss, channels: ["slack://#late"], config: {duration: 2h}}, {on: job_success, channels: [pager]}]
task: {name: greeter, config: {URL: "https://{{.secret.user}}@{{.proj.REGION}}.example.org"}}
