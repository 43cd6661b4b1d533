# Three items of the loop fail. The script logs to stderr, as Python's logging does.
version: 2
namespace: weather
name: poll-stations
description: Collects the latest readings from all 24 stations.
owner: Data engineering
tags: [etl]
tasks:
  poll:
    for-each: {from: 1, to: 24}
    at-most: 6
    script: |
      echo "INFO Polling station $SIGNALBOX_EACH" >&2
      case $SIGNALBOX_EACH in
        7 | 17 | 22)
          echo "INFO Its status page is https://stations.example/status/$SIGNALBOX_EACH" >&2
          echo "ERROR Station $SIGNALBOX_EACH did not respond" >&2
          exit 1
          ;;
      esac
      echo "Received 144 readings"
  merge:
    needs: poll
    command: [echo, "Merged the readings"]
