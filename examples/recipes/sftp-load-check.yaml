version: 2
strict: true
tasks:
  arrived:
    wait-for: {file: "partner:out/orders-${run.date}.csv", every: 10s}
    timeout: 6h
  load:
    needs: arrived
    load: ${tasks.arrived.path}
    into: {datasource: warehouse, table: orders, mode: replace}
    checks: {orders: [{unique: id}, {rows: {min: 1}}]}
