# Has no key, so it waits for all customers.
version: 2
strict: true
name: total
on: {all: [sales]}
sql: SELECT sum(amount) AS total FROM sales WHERE day = ${params.window_date}
