name: process
description: Shows what a process gets.
owner: data team
tags: [corpus]
queue: etl
priority: 5
at-most: 2
expected: 1h
deadline: 1h
timeout: 1h
retention: {runs: 5, age: 30d}
alerts: {to: ops, on: [failure, recovery, success, late, approval, stale]}
assets: {sub/note: text, bytes: {base64: YWJj}, day.j2: "day {{ vars.day | int + 1 }}"}
defaults: {env: {A: default}, grace: 1s}
tasks:
  env: {env: {B: own}, script: 'echo "$A $B $SIGNALBOX_JOB $SIGNALBOX_TASK $SIGNALBOX_ATTEMPT_NUMBER $SIGNALBOX_VAR_day"'}
  secrets: {secrets: [token], secret-files: {FILE: token}, script: 'echo "${#TOKEN} $TOKEN"; wc -c <"$FILE"'}
  assets: {command: [cat, bytes, day]}
  workdir: {workdir: sub, command: [cat, note], runs-on: disk=ssd, pool: {name: database, weight: 2}, priority: 1}
  limits: {limits: {memory: 1GiB, cpu: 1m, open-files: 64, file-size: 1MiB, umask: "0027"}, script: ulimit -v; ulimit -t; ulimit -n; umask}
  write: {script: 'echo "$SIGNALBOX_VAR_day" >a.txt', artifacts: [a.txt]}
  read: {needs: write, artifacts-from: write, command: [cat, a.txt]}
  fake: {fake: exit 0}
hooks:
  before: {command: [echo, before]}
  after: {command: [echo, after]}
  on-failure: {command: [echo, failure]}
  always: {command: [echo, always]}
---
namespace: team
name: project
assets: {root: ., paths: [lib/], exclude: "*.md", archive: false}
x-files: {lib/run.sh: echo project}
command: [sh, lib/run.sh]
---
name: triggers
tasks:
  good: {fake: exit 0}
  bad: {script: exit 2, retries: 2, exit-codes: {no-retry: 2}}
  skipped: {script: exit 9, exit-codes: {skip: 9}}
  all-succeeded: {needs: [good, bad, skipped], when: all-succeeded, fake: exit 0}
  all-done: {needs: [good, bad, skipped], when: all-done, fake: exit 0}
  any-failed: {needs: [good, bad, skipped], when: any-failed, fake: exit 0}
  none-failed: {needs: [good, bad, skipped], when: none-failed, fake: exit 0}
  always: {needs: [good, bad, skipped], when: always, fake: exit 0}
  all-failed: {needs: [good, bad, skipped], when: all-failed, fake: exit 0}
  all-skipped: {needs: [good, bad, skipped], when: all-skipped, fake: exit 0}
  any-succeeded: {needs: [good, bad, skipped], when: any-succeeded, fake: exit 0}
  none-skipped: {needs: [good, bad, skipped], when: none-skipped, fake: exit 0}
  first-succeeded: {needs: [good, bad, skipped], when: first-succeeded, fake: exit 0}
  first-failed: {needs: [good, bad, skipped], when: first-failed, fake: exit 0}
  first-done: {needs: [good, bad, skipped], when: first-done, fake: exit 0}
  joined: {needs: [good, skipped], when: [none-failed, any-succeeded], fake: exit 0}
  teardown: {tears-down: good, needs: bad, command: [echo, "${tasks.bad.state}"]}
---
name: outcomes
tasks:
  retried:
    retries: {count: 2, delay: 10ms, multiplier: 2, delay-max: 1s, jitter: 0.1}
    env: {SEEN: "${self.seen:-none}"}
    script: echo "$SEEN"; echo seen=yes >>"$SIGNALBOX_VALUES"; test "$SEEN" = yes
  optional: {script: exit 75, optional: true, retries: {count: 1, delay: 1h, backoff: 2}, exit-codes: {retry-after: {75: 10ms}}}
  slow: {command: [sleep, "60"], timeout: 100ms, on-timeout: skip}
  twice: {command: [echo, again], repeat: {until: "false", at-most: 2, every: 10ms}, on-timeout: succeed}
  once: {command: [echo, once], repeat: {until: "true", timeout: 1h}, on-timeout: fail}
  range: {for-each: {from: 1, to: 2}, at-most: 1, script: 'echo "n=$SIGNALBOX_EACH" >>"$SIGNALBOX_VALUES"'}
  sum: {needs: range, command: [echo, "${tasks.range.n}", "${tasks.range.n | max}"]}
  file: {wait-for: {file: /dev/null}}
  url: {wait-for: {url: "${vars.server}/v1/variables", contains: day, every: 1s}}
  time: {wait-for: {time: "2024-01-01T00:00:00Z"}}
  delay: {wait-for: {delay: 10ms}}
---
name: repeat-after-failure
retries: 1
repeat: {until: self.page >= 3}
env: {PAGE: "${self.page:-0}"}
script: echo "$PAGE"; echo "page=$((PAGE + 1))" >>"$SIGNALBOX_VALUES"; test "$SIGNALBOX_ATTEMPT_NUMBER" != 2
---
name: one-task
x-days: []
timeout: 1ms
fake: "wait 3s\nexit 0"
---
name: nested-timeout
tasks:
  call: {job: one-task}
---
name: region
x-days: []
params: {region: {type: text}, n: {type: integer, default: 1}}
tasks:
  each: {for-each: "${params.region}", command: [echo, "${each}", "${params.n | json}"]}
  count: {script: echo rows=12 >>"$SIGNALBOX_VALUES"}
---
name: nested
tasks:
  call: {job: region, params: {region: "north,south"}}
  start: {needs: call, job: region, params: {region: west, n: "${tasks.call.rows}"}, wait: false}
---
name: reserved-outputs
tasks:
  event: {script: echo signalbox_event=loaded >>"$SIGNALBOX_VALUES"}
  read: {needs: event, command: [echo, "${tasks.event.signalbox_event}"]}
  vars: {script: echo signalbox_vars=three >>"$SIGNALBOX_VALUES"}
---
# It fails on the first day.
name: retry
x-day-2: [{retry: {unfinished: true}}]
tasks:
  extract: {script: 'echo "$SIGNALBOX_VAR_day" >a.txt; echo rows=1 >>"$SIGNALBOX_VALUES"', artifacts: a.txt}
  skips: {script: 'test "$SIGNALBOX_VAR_day" = 2 || exit 9', exit-codes: {skip: 9}}
  append: {sql: SELECT 1 AS id, into: {table: retry_append, mode: append}}
  check: {needs: [extract, append], script: 'cat a.txt; test "$SIGNALBOX_VAR_day" = 2'}
  copy: {needs: check, sql: "CREATE TABLE retry_copy (id TEXT); SELECT 1::DOUBLE AS id", into: {table: retry_copy, mode: append}}
---
name: retry-state
x-day-2: [retry, run]
state: {n: "0"}
env: {N: "${state.n}"}
script: echo "n=$((N + 1))" >>"$SIGNALBOX_VALUES"
---
# Its run waits during the upgrade.
name: approval
x-day-2: [{approve: {task: review, author: ada, inputs: {count: "3"}}}]
tasks:
  review: {wait-for: {approval: Publish, by: admin, inputs: {count: {type: integer}, span: {type: duration, default: 90m}}}}
  publish: {needs: review, command: [echo, "${tasks.review.count | json}"]}
  long: {needs: review, if: 'tasks.review.span == "1h30m"', fake: exit 0}
  copy: {needs: review, sql: "CREATE TABLE approved (id TEXT); SELECT 1::DOUBLE AS id", into: {table: approved, mode: append}}
---
name: concurrency-wait
x-day-1: [pause, run]
x-day-2: [run, resume]
params: {customer: acme}
concurrency: {key: "${params.customer}", at-most: 1, when-full: wait}
command: [echo, "${vars.day}"]
---
name: concurrency-replace
concurrency: {when-full: replace}
tasks:
  hold: {wait-for: {approval: Continue}}
---
name: concurrency-refuse
concurrency: {when-full: refuse}
tasks:
  hold: {wait-for: {approval: Continue}}
---
name: python
params: {n: {type: integer, default: 2}, span: {type: duration, default: 90m}}
assets:
  work.py: |
    import datetime, decimal

    def run(day: datetime.date, n, span, literal):
        print(repr((day, n, span, literal)))
        return {"day": day, "price": decimal.Decimal("1.50"), "list": [1, "a"], "none": None, "ok": True, "f": 1.0}
tasks:
  call: {python: "work:run", params: {day: 2024-02-29, n: "${params.n}", span: "${params.span}", literal: 1.5}, requirements: none}
---
# These tasks need other systems, so their runs stay queued and show their definitions.
name: other-systems
paused: true
tasks:
  container:
    command: ["true"]
    container: {image: busybox, pull: never, credentials: token, entrypoint: [env], user: "1000", network: none, mounts: ["/srv/in:/in:ro"], memory: 64MiB, cpus: 0.5}
  always: {command: ["true"], container: {image: busybox, pull: always}}
  missing: {command: ["true"], container: {image: busybox, pull: missing}, runs-on: kubernetes}
  build: {dbt: {project: shop, command: build, select: orders+, exclude: slow, schema: mart, threads: 2, full-refresh: true}, datasource: postgres}
  run: {dbt: {command: run, selector: nightly, target: prod}}
  seed: {dbt: {command: seed}}
  snapshot: {dbt: {command: snapshot}}
  test: {dbt: {command: test}}
