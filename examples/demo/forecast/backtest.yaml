# It replays one day a minute, which is far longer than expected. So it is late, and it fills its queue.
version: 2
namespace: forecast
name: backtest
description: Replays a year of forecasts against the observations.
owner: Forecasting
tags: [ml]
queue: training
expected: 15s
params:
  year: {choices: ["2012", "2013", "2014", "2015"], default: "2015", help: The year to replay}
assets: [seattle-weather.csv]
script: |
  grep "^$SIGNALBOX_PARAM_year-" seattle-weather.csv | while IFS=, read -r day _ high _; do
    echo "$day  forecast ${forecast:-none}  observed $high"
    forecast=$high
    sleep 60
  done
