version: 2
strict: true
schedule: "0 2 * * *"
tasks:
  dump:
    datasource: shop
    script: pg_dump "$SIGNALBOX_DATASOURCE" | gzip >shop.sql.gz
    artifacts: shop.sql.gz
  upload:
    needs: dump
    transfer: {from: shop.sql.gz, to: "lake:backups/${run.date}/"}
