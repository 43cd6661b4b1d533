# Starts for each customer whose day is complete.
version: 2
strict: true
name: statement
on: {all: [sales]}
key: customer
sql: SELECT * FROM sales WHERE customer = ${params.customer} AND day = ${params.window_date}
