schedule: {cron: "0 8 * * *", timezone: UTC, start: "2099-01-01"}
after: {jobs: [nightly], timeout: 6h}
script: echo report
