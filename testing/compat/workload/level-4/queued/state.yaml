# no directory
queue: held
tasks:
  next: {job: watermark}
