# A failed run of "stock" holds its pending update. Nothing updates "forgotten".
paused: true
on: {all: [stock]}
freshness: {forgotten: 1s}
tasks:
  publish: {workdir: /, command: [echo, "${params.window_date}"]}
