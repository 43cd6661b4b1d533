# Also needs radar images, which another system reports: signalbox dataset update forecast/radar
version: 2
namespace: forecast
name: bulletin
description: Publishes the bulletin when the model inputs and the radar images have arrived.
owner: Forecasting
tags: [report]
on: {all: [inputs, radar], windows: false}
freshness: {inputs: 26h, radar: 1m}
command: [echo, "Publishing the bulletin"]
