# Its retry reuses "prepare", and waits for the pool before it reads the state of the failed run.
defaults: {workdir: /}
tasks:
  prepare: {script: 'echo by=$SIGNALBOX_RUN >>"$SIGNALBOX_VALUES"'}
  connect: {needs: prepare, command: ["true"]}
  count: {needs: connect, pool: retries, state: {n: "0"}, env: {N: "${state.n}"}, script: 'echo n=$((N + 1)) >>"$SIGNALBOX_VALUES"'}
  publish: {needs: count, command: [sh, -c, 'echo "$@"; exit $0', "${vars.exit}", "${tasks.prepare.by}", "${tasks.count.n}"]}
