# Looks for new rows every five seconds. The events and the last id are committed together.
version: 2
name: poll-orders
schedule: {every: 5s}
state: {last: 0}
sends: order-placed
sql: |
  CREATE TABLE IF NOT EXISTS poll_orders (id INTEGER, shop TEXT);

  CREATE TEMP TABLE batch AS
  FROM poll_orders WHERE id > ${state.last} ORDER BY id LIMIT 100;

  SELECT to_json({event: 'order-placed', id: id, fields: {id: id, shop: shop}}) AS "values.signalbox_event"
  FROM batch;

  SELECT max(id) AS "values.last" FROM batch;
