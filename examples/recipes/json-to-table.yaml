version: 2
strict: true
load: api:orders.json
into: {datasource: warehouse, table: orders, mode: replace}
