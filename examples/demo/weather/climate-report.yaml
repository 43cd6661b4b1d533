# Four results that suit charts: two time series, a ranking and a comparison of years.
version: 2
namespace: weather
name: climate-report
description: Queries the trends of temperature and rainfall.
owner: Analytics
tags: [report, weekly]
schedule: {cron: "0 7 * * MON", timezone: America/Los_Angeles, catchup: none}
params:
  since: {type: date, default: 2012-01-01, help: The first day to include}
assets: [climate.sql.j2]
sql: {file: climate.sql}
