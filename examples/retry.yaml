# A task that fails twice and then succeeds: three attempts, each with its own log.
#   bin/signalbox run examples/retry.yaml

version: 2
name: retry
timeout: 1m

tasks:
  flaky:
    retries: 3
    timeout: 10s
    script: |
      if [ "$SIGNALBOX_ATTEMPT_NUMBER" -lt 3 ]; then
        echo "try $SIGNALBOX_ATTEMPT_NUMBER: not today" >&2
        exit 75
      fi
      echo "try $SIGNALBOX_ATTEMPT_NUMBER: done"

  after:
    needs: [flaky]
    command: [echo, "what needs it runs once it has succeeded"]
