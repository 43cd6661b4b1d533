params: {day: "2020-01-31"}
priority: 5
timeout: 1h
tasks:
  silent: {command: ["true"]}
  command:
    needs: silent
    command: [echo, "${params.day} é€"]
    limits: {memory: 1GiB, cpu: 1m, open-files: 100, file-size: 1MiB, umask: "0027"}
  script:
    needs: command
    env: {DAY: "${params.day}"}
    workdir: /
    script: seq 5; echo "$DAY" >&2
  fake: {fake: exit 0}
