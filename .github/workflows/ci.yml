# The checks and their prerequisites are in .ci/run, so that CI runs what people run. See CONTRIBUTING.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v5
        with:
          # The compatibility tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"

      # .ci/install.sh installs Go, Node.js, Kubernetes and MySQL from conda-forge if they are missing.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      # The step timeouts are below the job's, so that the reports of a hung run are uploaded.
      - name: .ci/run
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
        timeout-minutes: 90

      - name: .ci/run --full
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run --full
        timeout-minutes: 300

      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ github.run_attempt }}
          path: target/test-reports
          if-no-files-found: ignore
          retention-days: 14
