tasks:
  names:
    sql: select 'Smith, John' as "values.name", 1e3 as "values.total"
  each: {needs: names, for-each: "${tasks.names.name}", command: [echo, "${each}"]}
  typed: {needs: names, if: tasks.names.total == 1000.0, command: [echo, equal]}
