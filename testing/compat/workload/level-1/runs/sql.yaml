params: {day: "2020-01-31"}
tasks:
  duckdb:
    setup: create table if not exists payments(n int)
    sql: |
      insert into payments values (1);
      select range, 1.50 as price, getvariable('day')::date as day, null as nothing from range(6);
  named: {datasource: scratch, sql: select 7}
