# no directory
queue: held
assets: {sum.sql: "select sum(column0)::int from 'orders.csv'"}
tasks:
  make: {script: seq 3 >orders.csv, artifacts: "*.csv"}
  sum: {needs: make, sql: {file: sum.sql}}
