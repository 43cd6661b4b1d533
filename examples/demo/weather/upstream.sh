#!/bin/sh
# Simulates the services that the nightly job calls, from the 2015 data. The services misbehave on a few past days,
# so that a backfill has failures and retries to look at.
set -eu
day=${SIGNALBOX_PARAM_window_date:?}
age=$((($(date -u +%s) - $(date -u -d "$day" +%s)) / 86400))

# Sleeps for MIN to MAX seconds, depending on the day and the task.
latency() {
  seed=$(echo "$day ${SIGNALBOX_TASK:?}" | cksum)
  sleep "$(awk -v min="$1" -v max="$2" -v seed="${seed%% *}" 'BEGIN { print min + (max - min) * (seed % 100 / 100) ^ 2 }')"
}

rows() {
  awk -F, -v last="2015-${day#*-}" 'NR > 1 && $1 <= last' seattle-weather.csv | tail -n "${SIGNALBOX_PARAM_lookback_days:?}"
}

case $1 in
  latency) latency 0.2 1.2 ;;
  observations)
    latency 0.3 2
    if [ $((age % 7)) -eq 3 ] && [ "${SIGNALBOX_ATTEMPT_NUMBER:?}" -eq 1 ]; then
      echo "HTTP 429 Too Many Requests" >&2
      exit 22
    fi
    head -n 1 seattle-weather.csv
    case $age in
      13) rows | awk -F, -v OFS=, 'NR == 9 { $3 = 999.9 } 1' ;;
      20) rows | awk -F, -v OFS=, 'NR == 4 { $5 = "calm" } 1' ;;
      *) rows ;;
    esac
    ;;
  forecast)
    if [ "$age" -eq 26 ]; then
      echo "Waiting for the forecast service to respond" >&2
      sleep 60
    fi
    latency 0.5 2
    rows | awk -F, 'NR > 1 { print $1 "," yesterday } { yesterday = $3 }'
    ;;
  upload)
    latency 0.2 0.8
    [ "$age" -eq 7 ] || exit 0
    cat >&2 <<'TRACE'
Traceback (most recent call last):
  File "publish.py", line 58, in <module>
    main()
  File "publish.py", line 51, in main
    bucket.upload(report, key=f"{day}/report.md")
  File "storage/bucket.py", line 112, in upload
    response = self._connection.put(key, body)
               ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "storage/connection.py", line 74, in put
    self._socket.sendall(chunk)
ConnectionResetError: [Errno 104] Connection reset by peer
TRACE
    exit 1
    ;;
esac
