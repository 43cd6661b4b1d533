namespace: team
tasks:
  docker: {container: {image: busybox, pull: never, user: "1000", memory: 64MiB, cpus: 0.5}, command: ["true"]}
  pod: {container: busybox, runs-on: kubernetes, command: ["true"]}
  step: {runs-on: argo, datasource: "duckdb::memory:", sql: select 1}
