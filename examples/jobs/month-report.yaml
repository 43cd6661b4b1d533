# Exports one month for a spreadsheet. An invalid year or month is rejected at submission.
version: 2
params:
  year: {choices: ["2012", "2013", "2014", "2015"], default: "2015"}
  month: {type: integer, default: "1", help: 1 to 12}
assets: [seattle-weather.csv]
tasks:
  place: {script: mkdir -p out/month, artifacts: [out/month]}
  write:
    needs: place
    artifacts: [out/month/days.csv]
    sql: |
      COPY (
        SELECT date, temp_max, temp_min, precipitation AS rain_mm FROM read_csv('seattle-weather.csv')
        WHERE year(date) = ${params.year} AND month(date) = ${params.month}
      ) TO 'out/month/days.csv';
  show: {needs: write, command: [head, -3, out/month/days.csv]}
