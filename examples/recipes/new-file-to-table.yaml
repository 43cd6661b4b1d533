version: 2
strict: true
on: {files: "lake:orders/*.csv"}
load: ${params.file}
into: {datasource: warehouse, table: orders, mode: merge, key: id}
retries: 1
