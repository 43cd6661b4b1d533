version: 2
namespace: platform
name: backup
description: Compresses the raw data every six hours, and verifies the copy.
owner: Platform
tags: [storage, critical]
schedule: {cron: "15 */6 * * *", catchup: none}
assets: [seattle-weather.csv]
tasks:
  compress:
    artifacts: [weather.csv.gz]
    script: |
      gzip -c seattle-weather.csv >weather.csv.gz
      echo "bytes=$(wc -c <weather.csv.gz)" | tee -a "$SIGNALBOX_VALUES"
  verify:
    needs: compress
    command: [gzip, -tv, weather.csv.gz]
