name: jobs
on: [push]
permissions:
  contents: read
jobs:
  test:
    # Any runner that has the commands signalbox and uv.
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
      - run: signalbox validate jobs
      - run: signalbox sdk && uv run --with pytest pytest
