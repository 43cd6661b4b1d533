paused: true
assets: {requirements.txt: ""}
tasks:
  wait: {wait-for: {dataset: orders, at: "2020-01-04T00:00:00Z"}}
  pod: {container: busybox, runs-on: kubernetes, pod-template: large, resources: {gpu: 1}, command: ["true"]}
  tool: {requirements: requirements.txt, command: ["true"]}
