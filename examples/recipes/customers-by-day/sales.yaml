# One run for each customer and day. Running a day again replaces its rows.
version: 2
strict: true
name: sales
schedule: "0 3 * * *"
window: 1d
key: customer
keys: [acme, globex]
tasks:
  load:
    sql: |
      CREATE TABLE IF NOT EXISTS sales (customer TEXT, day DATE, amount INT);
      BEGIN;
      DELETE FROM sales WHERE customer = ${params.customer} AND day = ${params.window_date};
      -- Select the customer's orders here.
      INSERT INTO sales VALUES (${params.customer}, ${params.window_date}, 100);
      COMMIT;
    retries: 2
    produces: sales
