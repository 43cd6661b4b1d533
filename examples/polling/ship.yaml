# Runs once for each order. To add one: signalbox sql -e "INSERT INTO poll_orders VALUES (1, 'north')"
name: ship-order
on: order-placed
params: {id: {type: integer}, shop: ""}
command: [echo, "shipping order ${params.id} of ${params.shop}"]
