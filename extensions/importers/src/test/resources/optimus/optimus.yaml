version: 1
host: localhost:9100
project:
  name: shop
  config: {BUCKET: "s3://shop data", REGION: north}
namespaces:
  - name: sales
    job: {path: ./jobs/sales}
  - name: ops
    config: {REGION: south}
    job: {path: ./jobs/ops}
