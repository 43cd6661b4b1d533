# Runs at 08:00 Berlin time on workdays, for the previous day's data: signalbox job apply examples/workdays.yaml
version: 2
name: workdays
schedule: {cron: "0 8 * * MON-FRI", timezone: Europe/Berlin}
window: 1d
script: echo "orders from $SIGNALBOX_PARAM_window_start to $SIGNALBOX_PARAM_window_end"
