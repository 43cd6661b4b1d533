name: parameters
params:
  text: {type: text, default: north, choices: [north, south], pattern: "[a-z]+", help: the shop}
  optional: {required: false}
  integer: {type: integer, default: 3, min: 1, max: 9, nullable: true}
  number: {type: number, default: 2.50}
  boolean: {type: boolean, default: true}
  date: {type: date, default: 2024-02-29}
  time: {type: time, default: "09:30"}
  datetime: {type: datetime, default: "2024-02-29T09:30:00Z"}
  duration: {type: duration, default: 90m}
  object: {type: object, default: {a: 1}}
  texts: {type: list, items: text, default: ["a,b", "7"]}
  integers: {type: list, items: integer, default: [1]}
  numbers: {type: list, items: number, default: [1.5]}
  booleans: {type: list, items: boolean, default: [true]}
  dates: {type: list, items: date, default: [2024-02-29]}
  times: {type: list, items: time, default: ["09:30"]}
  datetimes: {type: list, items: datetime, default: ["2024-02-29T09:30:00Z"]}
  durations: {type: list, items: duration, default: [1h]}
  lists: {type: list, items: list, default: [[1]]}
  objects: {type: list, items: object, default: [{name: x}]}
tasks:
  env: {script: env | sed -n s/^SIGNALBOX_PARAM_//p | LC_ALL=C sort}
  json: {command: [echo, "${params.integer | json}", "${params.number | json}", "${params.boolean | json}", "${params.text | json}"]}
  filters: {command: [echo, "${params.date | add 1y | format %Y%m%d}", "${params.texts | join '+'}", "${params.objects.0.name}", "${params.optional:-none}"]}
  items: {for-each: "${params.texts}", command: [echo, "${each | json}"]}
  sql: {datasource: "duckdb::memory:", sql: "SELECT getvariable('integer'), getvariable('boolean'), getvariable('integers'), getvariable('object')"}
---
name: comparisons
x-day-2: [run, {apply: {"exit 0": "wait 1ms"}}, run]
params:
  span: {type: duration, default: 90m}
  list: {type: list, default: [1, 2]}
  version: {type: text, default: "1.10"}
tasks:
  out: {script: 'printf "%s\n" nothing:=null v=1.1 >>"$SIGNALBOX_VALUES"'}
  duration-equal: {if: 'params.span == "1h30m"', fake: exit 0}
  duration-order: {if: 'params.span > "2h"', fake: exit 0}
  null-empty: {needs: out, if: 'tasks.out.nothing == ""', fake: exit 0}
  null-order: {needs: out, if: 'tasks.out.nothing > "2024-01-01"', fake: exit 0}
  list-equal: {if: 'params.list == "[1, 2]"', fake: exit 0}
  list-order: {if: 'params.list > ""', fake: exit 0}
  text: {needs: out, if: '${params.version:-0} == tasks.out.v', fake: exit 0}
---
name: for-each-text
params:
  commas: {type: text, default: "north, south"}
  json: {type: text, default: '["a,b", 7]'}
tasks:
  commas: {for-each: "${params.commas}", command: [echo, "${each}"]}
  json: {for-each: "${params.json}", command: [echo, "${each}"]}
  with-default: {for-each: "${params.commas:-none}", command: [echo, "${each}"]}
  variable: {for-each: ["${vars.day}"], command: [echo, "${each}"]}
---
name: condition-on-state
tasks:
  once: {state: {done: "0"}, if: state.done == 0, script: echo done=1 >>"$SIGNALBOX_VALUES"}
---
name: clock-change
x-days: [{run: {params: {tick: "2024-03-31T12:00:00+02:00"}}}, {run: {params: {tick: "2024-03-31T10:00:00Z"}}}]
schedule: {cron: "0 12 * * *", timezone: Europe/Berlin, start: 2099-01-01}
command: [echo, "${run.time}", "${run.time | add -1d}"]
---
# Later releases reject this file as a new job.
name: name-without-value
x-until: 0.4.0
tasks:
  first: {if: '${self.page:-0} == 0', command: [echo, first]}
