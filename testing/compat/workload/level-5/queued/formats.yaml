# no directory
queue: held
assets: {prices.csv: "a title\n31.01.2020;1,250\n"}
tasks:
  load:
    load: {file: prices.csv, delimiter: ";", decimal: ",", date-format: "%d.%m.%Y", skip: 1, names: [day, price], types: {price: double}}
    into: {table: prices, mode: replace}
  show: {needs: load, sql: select * from prices}
  season: {needs: show, reads-vars: season, script: env | grep ^SIGNALBOX_VAR_}
