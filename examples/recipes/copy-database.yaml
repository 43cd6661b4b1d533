version: 2
strict: true
schedule: "0 * * * *"
datasource: shop
replicate: {tables: "*", cursor: updated_at}
into: {datasource: warehouse, schema: raw}
retries: 2
