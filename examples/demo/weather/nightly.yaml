version: 2
namespace: weather
name: nightly
description: Loads the latest observations, checks and summarizes them, and publishes a report.
owner: Data engineering
tags: [etl, daily, critical]
schedule: {cron: "0 3 * * *", catchup: none}
window: 1d
queue: etl
timeout: 30m
params:
  lookback_days: {type: integer, default: 30, help: Days of observations to load}
  rain_alert_mm: {type: number, default: 5, help: Daily rainfall above which an alert is raised}
assets: [seattle-weather.csv, upstream.sh, report.md.j2]
defaults:
  timeout: 5m
  env:
    OUT: out/${params.window_date}

tasks:
  extract:
    secrets: [station-api-key]
    retries: {count: 2, delay: 500ms, multiplier: 2}
    artifacts: ["out/${params.window_date}/observations.csv"]
    script: |
      mkdir -p "$OUT"
      echo "Requesting $SIGNALBOX_PARAM_lookback_days days from station $SIGNALBOX_VAR_station with key $STATION_API_KEY"
      sh upstream.sh observations >"$OUT/observations.csv"
      rows=$(($(wc -l <"$OUT/observations.csv") - 1))
      echo "Received $rows rows"
      echo "rows=$rows" >>"$SIGNALBOX_VALUES"

  fetch-forecast:
    timeout: 6s
    produces: [outlook]
    artifacts: ["out/${params.window_date}/forecast.csv"]
    script: |
      mkdir -p "$OUT"
      echo "Requesting the forecast for $SIGNALBOX_PARAM_window_date"
      sh upstream.sh forecast >"$OUT/forecast.csv"
      echo "Received $(wc -l <"$OUT/forecast.csv") rows"

  validate:
    needs: extract
    script: |
      awk -F, '
        function check(name, bad) {
          if (bad == "") { printf "\033[32mPASS\033[0m %s\n", name; return }
          printf "\033[1;31mFAIL\033[0m %s\n", name
          failure = "Data check failed: " name ": " bad
        }
        NR > 1 {
          if (seen[$1]++) duplicate = $1
          if ($2 < 0) negative = $1
          if ($3 > 50 || $3 < $4) implausible = $1 " has temp_max=" $3
          rain = $2
        }
        END {
          check("date is unique", duplicate)
          check("precipitation >= 0", negative)
          check("temp_max is between temp_min and 50", implausible)
          print "rain_mm=" rain >>ENVIRON["SIGNALBOX_VALUES"]
          fflush()
          if (failure) { print failure >"/dev/stderr"; exit 1 }
        }' "$OUT/observations.csv"

  load:
    needs: validate
    produces: [daily]
    sql: |
      CREATE OR REPLACE TABLE recent_observations AS
      SELECT date, precipitation::DOUBLE AS rain_mm, temp_max, temp_min, wind::DOUBLE AS wind, weather
      FROM read_csv('out/${params.window_date}/observations.csv');

      SELECT date, temp_max, temp_min, rain_mm
      FROM recent_observations
      ORDER BY date;

  summarize:
    needs: validate
    for-each: [rain, sun, fog, snow]
    artifacts: ["out/${params.window_date}/${each}.txt"]
    script: |
      sh upstream.sh latency
      awk -F, -v kind="$SIGNALBOX_EACH" '$6 == kind { days++ } END { printf "- %s: %d days\n", kind, days }' \
        "$OUT/observations.csv" | tee "$OUT/$SIGNALBOX_EACH.txt"

  score-forecast:
    needs: [validate, fetch-forecast]
    script: |
      sh upstream.sh latency
      awk -F, 'NR == FNR { forecast[$1] = $2; next }
        $1 in forecast { miss = $3 - forecast[$1]; sum += miss < 0 ? -miss : miss; days++ }
        END { printf "mean_error=%.2f\n", sum / days }' "$OUT/forecast.csv" "$OUT/observations.csv" | tee -a "$SIGNALBOX_VALUES"

  rain-alert:
    needs: validate
    if: tasks.validate.rain_mm > params.rain_alert_mm
    command: [echo, "Heavy rain: ${tasks.validate.rain_mm} mm on ${params.window_date}"]

  report:
    needs: [load, summarize, score-forecast]
    env:
      MEAN_ERROR: ${tasks.score-forecast.mean_error}
    artifacts: ["out/${params.window_date}/report.md"]
    script: |
      sh upstream.sh latency
      {
        cat report.md "$OUT"/*.txt
        printf '\nThe forecast was off by %s °C on average.\n' "$MEAN_ERROR"
      } | tee "$OUT/report.md"

  publish:
    needs: report
    retries: {count: 1, delay: 500ms}
    secrets: [storage-key]
    script: |
      echo "Uploading $OUT/report.md to $SIGNALBOX_VAR_bucket"
      sh upstream.sh upload
      echo "url=$SIGNALBOX_VAR_bucket/$SIGNALBOX_PARAM_window_date/report.md" | tee -a "$SIGNALBOX_VALUES"

hooks:
  before:
    script: df -h .
  on-failure:
    script: echo "The report for $SIGNALBOX_PARAM_window_date was not published; see run $SIGNALBOX_RUN"
