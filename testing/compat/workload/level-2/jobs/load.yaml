priority: 0
queue: etl
params: {region: {type: text}}
concurrency: ${params.region}
on: {event: arrived, if: params.region != "east"}
alerts: ops
expected: 20m
deadline: 2h
assets: {text.j2: "loading {{ params.region }}"}
workdir: /
script: cat "$SIGNALBOX_ASSETS/text"; echo rows=12 >>"$SIGNALBOX_VALUES"
