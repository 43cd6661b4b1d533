schedule: {cron: "0 6 * * *", start: "2099-01-01"}
window: 1d
after: {jobs: [orders], datasets: [orders], timeout: 1h}
workdir: /
command: [echo, invoices]
