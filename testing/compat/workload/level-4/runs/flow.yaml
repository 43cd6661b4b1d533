params:
  limit: {type: integer, default: 3, min: 1, max: 9}
  shop: {type: object, default: {name: north}}
at-most: 4
tasks:
  up: {command: [echo, "${params.shop.name}", "${run.id}"], pool: {name: database, weight: 2}, priority: 5}
  optional: {script: exit 1, optional: true}
  skips: {script: exit 9, exit-codes: {skip: 9}}
  slow: {command: [sleep, "60"], timeout: 200ms, on-timeout: skip}
  pages:
    env: {PAGE: "${self.page:-0}"}
    script: echo page=$((PAGE + 1)) >>"$SIGNALBOX_VALUES"
    repeat: {until: self.page >= 2}
  delay: {wait-for: {delay: 100ms}}
  each: {needs: up, for-each: [{name: x}, {name: y}], at-most: 1, command: [echo, "${each.name}"]}
  first: {needs: [delay, skips], when: first-succeeded, command: [echo, first]}
  detached: {job: count, wait: false}
  down: {needs: [up, each], tears-down: up, command: [echo, down]}
