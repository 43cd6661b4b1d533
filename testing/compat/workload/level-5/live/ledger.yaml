# Its backfill waits for the pool after it has changed its working copy of the state.
schedule: {cron: "0 3 * * *", start: "2099-01-01", backfill-start: "2020-01-01"}
window: 1d
defaults: {workdir: /}
tasks:
  count: {state: {n: "0"}, env: {N: "${state.n}"}, script: 'echo n=$((N + 1)) >>"$SIGNALBOX_VALUES"'}
  publish: {needs: count, pool: backfills, command: [echo, "${params.window_date}", "${tasks.count.n}"]}
