schedule: {cron: "30 2 * * *", timezone: Europe/Berlin, start: "2099-01-01", backfill-start: "2020-01-01", dst: airflow}
window: 1d
after: {datasets: [costs]}
workdir: /
command: [echo, "${run.time}"]
