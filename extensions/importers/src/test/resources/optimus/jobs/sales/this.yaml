owner: data@example.com
behavior:
  retry: {count: 2, delay: 15m, exponential_backoff: true}
  notify: [{on: failure, channels: ["slack://#data"]}]
labels: {orchestrator: optimus}
hooks: [{name: transporter, config: {TOPIC: all, BROKER: "kafka:9092"}}]
