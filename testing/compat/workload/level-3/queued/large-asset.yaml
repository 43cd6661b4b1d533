queue: held
tasks:
  count: {job: count}
