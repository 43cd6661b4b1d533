queue: held
priority: -1
tasks:
  t: {workdir: /, sql: "select sum(n)::int from payments"}
