# Runs once for each order. To add one: signalbox sql -e "INSERT INTO poll_orders VALUES (1, 'north')"
version: 2
name: ship-order
on: {event: order-placed}
params: {id: {type: integer}, shop: ""}
command: [echo, "shipping order ${params.id} of ${params.shop}"]
