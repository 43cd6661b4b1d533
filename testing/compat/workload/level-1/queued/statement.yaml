# not at level 2
queue: held
tasks:
  t:
    workdir: /
    retry: statement
    retries: {count: 2, delay: 10ms}
    sql: insert into payments values (100); select error('no')
