tasks:
  last: {needs: [next, slow], command: ["true"]}
  fails: {script: exit 3, retries: {count: 2, delay: 10ms, multiplier: 2, delay-max: 1s, jitter: 0.5}}
  next: {needs: fails, command: ["true"]}
  slow: {command: [sleep, "60"], timeout: 3s, grace: 1s}
