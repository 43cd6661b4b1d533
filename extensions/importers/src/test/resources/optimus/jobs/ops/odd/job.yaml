name: odd
schedule: {start_date: "2026-01-01", interval: "@daily"}
task: {name: homemade, config: {A: "{{ if .X }}1{{ end }}"}}
metadata:
  resource: {request: {memory: 128Mi}}
  airflow: {pool: poolA, queue: queueA}
surprise: {deep: 1}
