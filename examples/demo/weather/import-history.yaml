version: 2
namespace: weather
name: import-history
description: Rebuilds the tables that the reports and the SQL editor use.
owner: Data engineering
tags: [etl]
queue: etl
assets: [seattle-weather.csv]
sql: |
  CREATE OR REPLACE TABLE observations AS
  SELECT date, precipitation AS rain_mm, temp_max, temp_min, wind, weather
  FROM read_csv('seattle-weather.csv');

  CREATE OR REPLACE TABLE monthly_climate AS
  SELECT date_trunc('month', date)::DATE AS month,
    round(avg(temp_max), 1) AS avg_high,
    round(avg(temp_min), 1) AS avg_low,
    round(sum(rain_mm), 1) AS rain_mm
  FROM observations GROUP BY month ORDER BY month;

  CREATE OR REPLACE VIEW storm_days AS
  SELECT * FROM observations WHERE wind >= 7 AND rain_mm >= 10;

  SELECT count(*) AS "values.rows" FROM observations;

  SELECT * FROM observations ORDER BY date;
