owner: data@example.com
behavior:
  retry: {count: 2, delay: 10m}
  notify: [{on: failure, channels: ["slack://#data"]}]
labels: {orchestrator: optimus}
