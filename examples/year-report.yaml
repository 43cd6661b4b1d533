# The wettest days of a year. The check of the previous year fails for the first year in the data.
# The report is still produced, and notes what is missing.
#   bin/signalbox run examples/year-report.yaml
#   bin/signalbox run examples/year-report.yaml -p year=2012

version: 2
name: year-report
params:
  year:
    choices: ["2012", "2013", "2014", "2015"]
    default: "2014"
    help: a year of the data

assets: [seattle-weather.csv]

defaults:
  timeout: 1m
  env: {YEAR: "${params.year}"}

tasks:
  rain:
    sql: |
      SELECT date, precipitation AS rain_mm FROM read_csv('seattle-weather.csv')
      WHERE year(date) = ${params.year}
      ORDER BY rain_mm DESC LIMIT 3;

  year-before:
    script: grep -c "^$((YEAR - 1))-" seattle-weather.csv

  # Runs only if there is nothing to compare with.
  alone:
    needs: year-before
    when: any-failed
    script: echo "there is no year before $YEAR"

  report:
    needs: [rain, year-before]
    when: all-done
    script: mkdir -p out && grep "^$YEAR-" seattle-weather.csv >"out/$YEAR.csv"
    artifacts: ["out/${params.year}.csv"]

hooks:
  before: {script: test -s seattle-weather.csv}
  always: {script: echo "done with $YEAR"}
