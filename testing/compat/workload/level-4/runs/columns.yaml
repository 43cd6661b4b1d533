# Large enough for column batches.
datasource: "duckdb::memory:"
sql: select range % 10 as n, date '2020-01-01' + (range // 1000)::int as day, 'x' as t from range(5000)
