# A small graph: check the data, load it, compute two summaries in parallel, and report on both.
#   bin/signalbox run examples/pipeline.yaml
#   bin/signalbox run examples/pipeline.yaml -p year=2013
#
#   check ─┬▶ load ─┬▶ by-month ─┬▶ report
#          └▶ days  └▶ by-kind ──┘

version: 2
name: weather-pipeline
params:
  year: {type: integer, default: 2012}
timeout: 5m
assets: [seattle-weather.csv]

tasks:
  check:
    artifacts: [out/weather.csv]
    script: |
      mkdir -p out
      header=$(head -n 1 seattle-weather.csv)
      if [ "$header" != date,precipitation,temp_max,temp_min,wind,weather ]; then
        echo "seattle-weather.csv has other columns: $header" >&2
        exit 1
      fi
      cp seattle-weather.csv out/weather.csv
      echo "seattle-weather.csv is as expected"

  # Runs in parallel with `load`: it needs the checked file, not the table.
  days:
    needs: [check]
    command: [grep, -c, "^${params.year}-", out/weather.csv]

  load:
    needs: [check]
    retries: 2
    timeout: 1m
    sql: |
      CREATE OR REPLACE TABLE pipeline_weather AS
      SELECT * FROM read_csv('out/weather.csv')
      WHERE year(date) = ${params.year};

      SELECT ${params.year} AS year, count(*) AS days FROM pipeline_weather;

  by-month:
    needs: [load]
    artifacts: [out/by-month.csv]
    sql: |
      COPY (
        SELECT strftime(date, '%m') AS month,
          sum(precipitation::DECIMAL(5,1)) AS rain_mm,
          max(temp_max::DECIMAL(4,1)) AS hottest
        FROM pipeline_weather GROUP BY month ORDER BY month
      ) TO 'out/by-month.csv' (HEADER false);

  by-kind:
    needs: [load]
    artifacts: [out/by-kind.csv]
    sql: |
      COPY (
        SELECT weather, count(*) AS days
        FROM pipeline_weather GROUP BY weather ORDER BY days DESC, weather
      ) TO 'out/by-kind.csv' (HEADER false);

  report:
    needs: [by-month, by-kind]
    env:
      YEAR: ${params.year}
    script: |
      echo "Seattle in $YEAR"
      awk -F, '{ printf "  month %s  %6.1f mm  up to %4.1f °C\n", $1, $2, $3 }' out/by-month.csv
      awk -F, '{ printf "  %-8s %3d days\n", $1, $2 }' out/by-kind.csv
