# Every mode on every database. A table with ${vars.day} in its name is new on each day.
name: modes
assets:
  1.csv: "id,name,total\n1,Ada,1.5\n2,\"\",\n"
  2.csv: "id,name,total\n2,\"Smith, J\",2.25\n3,Zoë,-3\n4,,4\n"
tasks:
  default-replace: {load: "${vars.day}.csv", into: {datasource: default, table: modes_replace, mode: replace}}
  default-append: {load: "${vars.day}.csv", into: {datasource: default, table: modes_append, mode: append}}
  default-merge: {load: "${vars.day}.csv", into: {datasource: default, table: modes_merge, mode: merge, keys: [id]}}
  sqlite-replace: {load: "${vars.day}.csv", into: {datasource: sqlite, table: modes_replace, mode: replace}}
  sqlite-append: {load: "${vars.day}.csv", into: {datasource: sqlite, table: modes_append, mode: append}}
  sqlite-merge: {load: "${vars.day}.csv", into: {datasource: sqlite, table: modes_merge, mode: merge, keys: [id]}}
  postgres-replace: {load: "${vars.day}.csv", into: {datasource: postgres, table: modes_replace, mode: replace}}
  postgres-append: {load: "${vars.day}.csv", into: {datasource: postgres, table: modes_append, mode: append}}
  postgres-merge: {load: "${vars.day}.csv", into: {datasource: postgres, table: modes_merge, mode: merge, keys: [id]}}
  mariadb-replace: {load: "${vars.day}.csv", into: {datasource: mariadb, table: modes_replace, mode: replace}}
  mariadb-append: {load: "${vars.day}.csv", into: {datasource: mariadb, table: modes_append, mode: append}}
  mariadb-merge: {load: "${vars.day}.csv", into: {datasource: mariadb, table: modes_merge, mode: merge, keys: [id]}}
  not-atomic: {load: "${vars.day}.csv", into: {datasource: sqlite, table: not_atomic, mode: append, atomic: false}}
---
name: types
x-query: &query |
  SELECT true AS b, 1::TINYINT AS i1, 2 AS i4, 3::UBIGINT AS u8, 1.50::DECIMAL(12,2) AS n, 0.1::FLOAT AS f4, 2e7::DOUBLE AS f8, 'é' AS t, 'abc'::BLOB AS bytes,
    DATE '2024-02-29' AS d, TIME '09:30' AS tod, TIMESTAMP '2024-02-29 09:30:00.12' AS ts, TIMESTAMPTZ '2024-02-29 09:30:00+01' AS tz, INTERVAL 90 MINUTE AS span,
    'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::UUID AS id, '{"a": 1}'::JSON AS j, [1.0::DOUBLE, NULL] AS list, {'x': 1} AS struct
tasks:
  duckdb: {sql: *query, into: {table: "types_${vars.day}", mode: replace}}
  sqlite: {sql: *query, into: {datasource: sqlite, table: "types_${vars.day}", mode: replace}}
  postgres: {sql: *query, into: {datasource: postgres, table: "types_${vars.day}", mode: replace}}
  mariadb: {sql: *query, into: {datasource: mariadb, table: "types_${vars.day}", mode: replace}}
  from-sqlite: {needs: sqlite, datasource: sqlite, sql: SELECT * FROM types_1, into: {datasource: default, table: "from_sqlite_${vars.day}", mode: replace}}
  from-postgres: {needs: postgres, datasource: postgres, sql: SELECT * FROM types_1, into: {datasource: default, table: "from_postgres_${vars.day}", mode: replace}}
  from-mariadb: {needs: mariadb, datasource: mariadb, sql: SELECT * FROM types_1, into: {datasource: default, table: "from_mariadb_${vars.day}", mode: replace}}
  within-postgres: {needs: postgres, datasource: postgres, sql: SELECT * FROM types_1, into: {table: within, mode: append}}
  csv: {sql: *query, into: {artifact: types.csv}}
  parquet: {sql: *query, into: {artifact: types.parquet}}
  from-csv: {needs: csv, load: types.csv, into: {table: "from_csv_${vars.day}", mode: replace}}
  from-parquet: {needs: parquet, load: types.parquet, into: {table: "from_parquet_${vars.day}", mode: replace}}
  read-parquet: {needs: parquet, sql: "CREATE OR REPLACE TABLE read_parquet AS FROM 'types.parquet'"}
  text-table:
    sql: CREATE TABLE IF NOT EXISTS as_text (b TEXT, n TEXT, f4 TEXT, f8 TEXT, d TEXT, tod TEXT, ts TEXT, tz TEXT, span TEXT, list TEXT, struct TEXT)
  as-text: {needs: [duckdb, text-table], sql: "SELECT b, n, f4, f8, d, tod, ts, tz, span, list, struct FROM types_1", into: {table: as_text, mode: append}}
---
name: float-key
x-day-2: [run, apply, run, {apply: {first-name: second-name}}, run]
sql: |
  CREATE TABLE IF NOT EXISTS float_key (id TEXT PRIMARY KEY, name TEXT);
  SELECT unnest([1001, 1002.5, 25000000])::DOUBLE AS id, 'first-name' AS name
into: {table: float_key, mode: merge, keys: [id]}
---
name: binary-into-text
sql: CREATE TABLE IF NOT EXISTS binary_text (v TEXT); SELECT 'abc'::BLOB AS v
into: {table: binary_text, mode: append}
---
name: odd-column-names
tasks:
  export: {sql: 'SELECT 1 AS "a,b", 2 AS "a b", 3 AS "x;y", 4 AS "2024", 5 AS "é|f", count(*)', into: {artifact: odd.csv}}
  quote: {sql: 'SELECT 1 AS "say ""hi""", 2 AS plain', into: {artifact: quote.csv}}
  blank: {datasource: sqlite, sql: 'SELECT 1 AS "", 2 AS " a "', into: {artifact: blank.csv}}
  twice: {datasource: sqlite, sql: 'SELECT 1 AS id, 2 AS "ID"', into: {artifact: twice.csv}}
  import: {needs: export, load: odd.csv, into: {table: "odd_names_${vars.day}", mode: replace}}
---
name: values-column
sql: SELECT 1 AS id, 7 AS "values.last"
into: {table: values_column, mode: append}
---
name: column-new
assets: {1.csv: "id\n1\n", 2.csv: "id,name\n2,b\n"}
tasks:
  duckdb: {load: "${vars.day}.csv", into: {table: column_new, mode: replace}}
  sqlite: {load: "${vars.day}.csv", into: {datasource: sqlite, table: column_new, mode: replace}}
  mariadb: {load: "${vars.day}.csv", into: {datasource: mariadb, table: column_new, mode: replace}}
  default-privileges: {load: "${vars.day}.csv", into: {datasource: postgres, table: other.column_new, mode: replace}}
  create: {sql: CREATE TABLE IF NOT EXISTS column_default (id BIGINT NOT NULL DEFAULT 0)}
  with-default: {needs: create, load: "${vars.day}.csv", into: {table: column_default, mode: replace}}
---
name: column-gone
assets: {1.csv: "id,name,note\n1,a,x\n", 2.csv: "id,name\n2,b\n"}
tasks:
  duckdb: {load: "${vars.day}.csv", into: {table: column_gone, mode: replace}}
  sqlite: {load: "${vars.day}.csv", into: {datasource: sqlite, table: column_gone, mode: replace}}
  postgres: {load: "${vars.day}.csv", into: {datasource: postgres, table: column_gone, mode: replace}}
  mariadb: {load: "${vars.day}.csv", into: {datasource: mariadb, table: column_gone, mode: replace}}
  append: {load: "${vars.day}.csv", into: {table: column_gone_append, mode: append}}
---
name: column-changed
assets: {1.csv: "id,a,b\n1,1,x\n", 2.csv: "id,a,b\n2,1.5,7\n", code-1.csv: "code\nx\n", code-2.csv: "code\n7\n"}
tasks:
  text: {load: "code-${vars.day}.csv", into: {table: changed_text, mode: replace}}
  load: {load: "${vars.day}.csv", into: {table: changed_load, mode: replace}}
  query: {sql: "FROM read_csv(getvariable('vars.day') || '.csv')", into: {table: changed_query, mode: replace}}
---
name: mysql-timestamp
defaults: {datasource: mariadb}
tasks:
  create: {sql: "CREATE OR REPLACE TABLE stamps (seen TIMESTAMP NULL); INSERT INTO stamps VALUES ('2024-02-29 09:30:00')"}
  new: {needs: create, sql: SELECT * FROM stamps, into: {datasource: default, table: "stamps_${vars.day}", mode: replace}}
  old: {needs: create, sql: SELECT * FROM stamps, into: {datasource: sqlite, table: stamps, mode: merge, keys: seen}}
  same: {needs: create, sql: SELECT * FROM stamps, into: {table: "stamps_${vars.day}", mode: replace}}
  csv: {needs: create, sql: SELECT * FROM stamps, into: {artifact: stamps.csv}}
---
name: money
defaults: {datasource: postgres}
tasks:
  new: {sql: "SELECT 1234.5::money AS price", into: {datasource: default, table: "money_${vars.day}", mode: replace}}
  old: {sql: "SELECT 12.5::money AS price", into: {datasource: default, table: money, mode: append}}
---
name: current-schema
tasks:
  duckdb: {sql: "CREATE SCHEMA IF NOT EXISTS other; USE other; SELECT 1 AS id", into: {table: after_use, mode: append}}
  postgres: {datasource: postgres, sql: SET search_path = other; SELECT 1 AS id, into: {table: after_use, mode: append}}
  mariadb: {datasource: mariadb, sql: USE other; SELECT 1 AS id, into: {table: after_use, mode: append}}
---
name: sqlite-times
defaults: {datasource: sqlite}
tasks:
  create:
    sql: |
      CREATE TABLE IF NOT EXISTS times (seen TIMESTAMP PRIMARY KEY, day DATE);
      INSERT OR IGNORE INTO times VALUES ('2024-02-27T09:30:00', '2024-02-27'), ('2024-02-28 09:30', '2024-02-28'), ('2024-02-29 09:30:00.120', '2024-02-29');
      CREATE TABLE IF NOT EXISTS times_text (seen TEXT PRIMARY KEY, day TEXT)
  merge: {needs: create, sql: SELECT * FROM times, into: {table: times_merged, mode: merge, keys: seen}}
  text-key: {needs: create, sql: SELECT * FROM times, into: {table: times_text, mode: merge, keys: seen}}
  replace: {needs: create, sql: SELECT * FROM times, into: {table: times_replaced, mode: replace}}
  watermark: {needs: create, state: {last: ""}, sql: SELECT seen AS "values.last" FROM times ORDER BY seen DESC LIMIT 1}
---
name: files
assets:
  id_lists.csv: "n,ids\n1,\"101,205\"\n2,\"310,415,520\"\n3,101\n"
  decimal_comma.csv: "id;price\n1;1,5\n2;2,25\n"
  fixed_scale.csv: "id,price\n1,0.10\n2,2.25\n"
  pipes.csv: "id|kg\n1|1.234\n2|2.500\n"
  tabs.csv: "id\tkg\n1\t1.234\n2\t2.500\n"
  semicolons.csv: "id;kg\n1;1.234\n2;2.500\n"
  all_quoted.csv: "\"id\",\"zip\"\n\"1\",\"10115\"\n"
  year_header.csv: "2023,2024\n1,2\n"
  versions.csv: "id,v\n1,1.1\n2,1.10\n"
  mixed.csv: "\uFEFFzip,phone,na,us,day,seen,ok,grouped\r\n01067,+4930123,NA,01/02/2026,2024-02-29,2024-02-29T09:30:00Z,true,1 000\r\n,,,,,,,\r\n"
tasks:
  new:
    for-each: [id_lists, decimal_comma, fixed_scale, pipes, tabs, semicolons, all_quoted, year_header, versions, mixed]
    load: ${each}.csv
    into: {table: "${each}_${vars.day}", mode: replace}
  convert: {needs: new, when: all-done, sql: "SELECT sum(replace(price, ',', '.')::DOUBLE) FROM query_table('decimal_comma_' || getvariable('vars.day'))"}
  create: {sql: "CREATE TABLE IF NOT EXISTS weights (id INT, kg DECIMAL(9,3))"}
  existing: {needs: create, load: pipes.csv, into: {table: weights, mode: append}}
---
name: sql
assets: {query.sql: "SELECT n + 1 AS \"values.n\" FROM one"}
defaults: {datasource: "duckdb::memory:"}
tasks:
  file: {sql: {file: query.sql}, setup: CREATE TABLE one AS SELECT 1 AS n, retry: program}
  rows: {needs: file, sql: "SELECT getvariable('tasks.file.n'), 2.5e7 AS \"values.f\", ['a,b', 'c'] AS \"values.list\"", parallel: true, retry: statement, retries: 1}
  each: {needs: rows, for-each: "${tasks.rows.list}", command: [echo, "${each}"]}
  ready: {wait-for: {sql: SELECT 1, every: 1s}}
