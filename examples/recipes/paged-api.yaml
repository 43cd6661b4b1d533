version: 2
strict: true
http:
  via: api
  url: orders
  items: data
  pages: {cursor: next, param: after}
into: {datasource: warehouse, table: orders, mode: merge, key: id}
