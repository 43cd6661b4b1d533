tasks:
  ready: {wait-for: {file: /bin/sh}}
  load: {needs: ready, job: load, params: {region: north}}
  shops: {needs: load, for-each: "${vars.shops}", at-most: 1, command: [echo, "${each}: ${tasks.load.rows}"]}
  never: {needs: load, if: tasks.load.rows > 100, command: ["false"]}
  report: {needs: [never, shops], when: none-failed, runs-on: disk=ssd, sql: "select getvariable('vars.shops')"}
hooks:
  before: {script: echo before}
  always: {script: echo always}
