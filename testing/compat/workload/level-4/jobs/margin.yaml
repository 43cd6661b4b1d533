# Nothing updates "costs", so the updates of "revenue" stay pending.
on: {all: [revenue, costs]}
freshness: {revenue: 365d}
workdir: /
command: [echo, "${params.window_date}"]
