tasks:
  first: {command: ["true"]}
  wait: {script: exit 1, retries: {count: 1, delay: 1h}}
