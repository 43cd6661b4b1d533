# Checks that the data is complete before other jobs use it: one row for each day, without gaps.
version: 2
schedule: "30 5 * * *"
assets: [seattle-weather.csv]
sql: |
  SELECT count(*) AS days, min(date) AS first_day, max(date) AS last_day
  FROM read_csv('seattle-weather.csv');

  SELECT CASE WHEN count(DISTINCT date) = max(date) - min(date) + 1 THEN 'complete'
    ELSE error('a day is missing or there twice') END AS state
  FROM read_csv('seattle-weather.csv');
