schedule: {cron: "0 3 * * *", timezone: UTC, start: "2099-01-01", jitter: 1m}
window: 1d
script: echo "$SIGNALBOX_PARAM_window_start"
