description: Counts its runs.
owner: data team
tags: [fixture, state]
retention: {runs: 5}
workdir: /
datasource: memory
state: {n: "0"}
env: {N: "${state.n}"}
script: echo "after $N"; echo n=$((N + 1)) >>"$SIGNALBOX_VALUES"
