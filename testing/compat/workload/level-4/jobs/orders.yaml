schedule: {cron: "0 3 * * *", start: "2099-01-01", calendar: {holidays: [2020-01-06], weekend: [sun]}}
window: 1d
params: {region: west}
defaults: {workdir: /}
tasks:
  load: {sql: create or replace table order_rows as select 1 as id, produces: [orders], reads: [shop]}
