name: jobs
on: [push]
permissions:
  contents: read
jobs:
  test:
    # Any runner that has the signalbox command.
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
      - run: signalbox validate jobs
      - run: signalbox test jobs
