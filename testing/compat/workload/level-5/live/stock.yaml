schedule: {cron: "0 3 * * *", start: "2099-01-01"}
window: 1d
workdir: /
produces: [stock]
command: [sh, -c, 'exit $0', "${vars.exit}"]
