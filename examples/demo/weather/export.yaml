# This job has a parameter of every type.
version: 2
namespace: weather
name: export
description: Exports observations as a CSV file.
owner: Analytics
tags: [export]
params:
  since: {type: date, help: "The first day to export, from 2012 to 2015"}
  weather: {choices: [any, sun, rain, drizzle, fog, snow], default: any, help: Export only days of this kind}
  min_rain_mm: {type: number, default: 0.0, help: Export only days with at least this much rain}
  max_rows: {type: integer, default: 500, help: The maximum number of rows}
  fahrenheit: {type: boolean, default: false, help: Convert temperatures to °F}
  note: {required: false, help: A note to store in every row}
artifacts: [export.csv]
sql: |
  CREATE TEMP TABLE selected AS
  SELECT date, weather, rain_mm,
    if(${params.fahrenheit}, round(temp_max * 1.8 + 32, 1), temp_max) AS temp_max,
    ${params.note} AS note
  FROM observations
  WHERE date >= ${params.since}
    AND ${params.weather} IN ('any', weather)
    AND rain_mm >= ${params.min_rain_mm}
  ORDER BY date
  LIMIT ${params.max_rows};

  COPY selected TO 'export.csv';

  SELECT * FROM selected;
