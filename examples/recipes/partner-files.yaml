version: 2
strict: {accept: [load.older-file, copy.missing-column]}
on: {files: "inbox:orders/**/*.csv"}
concurrency: 1
defaults: {retries: 2}
tasks:
  load:
    load: {file: "${params.file}", time-column: delivered_at, allow-empty: true}
    into: {datasource: warehouse, table: orders, mode: merge, key: id}
  archive:
    needs: load
    transfer: {from: "${tasks.load.files}", to: "inbox:done/orders/", move: true, if-exists: keep-both}
