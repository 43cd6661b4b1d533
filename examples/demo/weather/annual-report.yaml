# The run's summary shows the artifacts, beginning with the Markdown file.
version: 2
namespace: weather
name: annual-report
description: Reports a year's temperature and rainfall, with a chart and the data behind it.
owner: Analytics
tags: [report]
params:
  year: {choices: ["2012", "2013", "2014", "2015"], default: "2015", help: The year to report}
assets: [annual-report.awk]
tasks:
  query:
    artifacts: [months.csv, days.parquet]
    sql: |
      COPY (
        SELECT strftime(month, '%b') AS name, avg_high, avg_low, rain_mm
        FROM monthly_climate WHERE year(month) = ${params.year} ORDER BY month
      ) TO 'months.csv';

      COPY (FROM observations WHERE year(date) = ${params.year} ORDER BY date) TO 'days.parquet';
  write:
    needs: query
    artifacts: [summary.md, rainfall.svg, temperatures.html]
    command: [awk, -f, annual-report.awk, -v, "year=${params.year}", months.csv]
