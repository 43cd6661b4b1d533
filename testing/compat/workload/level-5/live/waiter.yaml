tasks:
  publish: {workdir: /, pool: database, command: [echo, got a slot]}
