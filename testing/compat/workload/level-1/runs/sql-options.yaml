# not at level 2
tasks:
  parallel: {parallel: true, sql: "select 'vars.csv'; select 2"}
  statement:
    retry: statement
    retries: {count: 2, delay: 10ms}
    setup: create table if not exists payments(n int)
    sql: insert into payments values (10); select error('no')
