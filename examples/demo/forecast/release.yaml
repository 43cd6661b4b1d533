# The demo leaves the approval unanswered.
version: 2
namespace: forecast
name: release
description: Releases the latest model after a review of its error.
owner: Forecasting
tags: [ml, critical]
tasks:
  compare:
    script: printf 'candidate=2.84\ncurrent=2.91\n' | tee -a "$SIGNALBOX_VALUES"
  review:
    needs: compare
    timeout: 7d
    wait-for:
      approval: Release the new model? Its error is ${tasks.compare.candidate} °C, down from ${tasks.compare.current} °C.
      inputs:
        channel: {choices: [beta, stable], default: beta, help: Who gets the new forecasts}
  deploy:
    needs: review
    command: [echo, "Released to ${tasks.review.channel}"]
