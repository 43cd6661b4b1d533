paused: true
assets: {note: unused}
tasks:
  plain: {container: "busybox:${vars.shops}", artifacts-from: [], command: ["true"]}
