# The demo pauses this job.
version: 2
namespace: platform
name: expire-reports
description: Lists the reports that are past their retention.
owner: Platform
tags: [storage, daily]
schedule: {cron: "30 4 * * *", catchup: none}
script: echo "No report is older than $SIGNALBOX_VAR_retention_days days"
