# yaml-language-server: $schema=../job.schema.json
version: 2
strict: true
description: Monthly weather figures, from a Python extract and dbt models.
schedule: "0 3 * * *"
retention: {runs: 24}
assets: {root: .., paths: [etl/, dbt/, data/, requirements.txt]}
defaults: {datasource: warehouse}

tasks:
  extract:
    python: etl.weather:extract
    params: {until: "${params.window_date}", into: dbt/seeds/raw_weather.csv}
    artifacts: dbt/seeds/raw_weather.csv

  models:
    needs: extract
    dbt: {project: dbt/, select: "+tag:daily"}

  check:
    needs: models
    sql: SELECT sum(days) AS "values.days", max(rain_mm) AS "values.wettest_mm" FROM monthly_weather

  report:
    needs: [extract, check]
    python: etl.weather:report
    params:
      extracted: ${tasks.extract.days}
      modelled: ${tasks.check.days}
      wettest_mm: ${tasks.check.wettest_mm}
    artifacts: report.md
