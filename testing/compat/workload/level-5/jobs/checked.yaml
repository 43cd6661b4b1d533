workdir: /
params: {last: "2"}
sql: create or replace table checked_rows as select unnest([1, getvariable('last')::int]) as id
produces: [checked_rows]
descriptions: {checked_rows: Two rows.}
checks: {checked_rows: [{unique: id}, {not-null: id}, {rows: {min: 3}, severity: warning}]}
