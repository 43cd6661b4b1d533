# no directory
queue: held
tasks:
  export: {sql: "select range as id from range(3)", into: {artifact: ids.parquet}}
  import: {needs: export, load: ids.parquet, into: {table: ids, mode: merge, keys: [id]}}
  sum: {needs: import, sql: "select sum(id)::int from ids"}
