on: {webhook: {secret: hook, params: {ref: /ref}, id: /delivery}}
workdir: /
command: [echo, "${params.ref}"]
