# Runs every minute once it is applied: signalbox job apply examples/heartbeat.yaml
version: 2
name: heartbeat
schedule: {every: 1m, overlap: skip}
script: echo "alive at $SIGNALBOX_PARAM_tick"
