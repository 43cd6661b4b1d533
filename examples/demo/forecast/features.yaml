# Starts when weather/nightly has loaded a day's observations and fetched its forecast.
version: 2
namespace: forecast
name: features
description: Builds the model's inputs from a day's observations and forecast.
owner: Forecasting
tags: [ml, daily]
on: {all: [weather/daily, weather/outlook]}
produces: [inputs]
command: [echo, "Building the model's inputs"]
