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
  parts:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      # The part argo needs a runner that has Argo's programs. The variable ARGO_RUNNER has its label.
      - id: list
        env:
          FULL: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
          ARGO_RUNNER: ${{ vars.ARGO_RUNNER }}
        run: |
          names=$(.ci/run --list | cut -d ' ' -f 1)
          if [[ $FULL != true ]]; then
            names=$(grep -xE 'readme|guards' <<<"$names")
          elif [[ -z $ARGO_RUNNER ]]; then
            names=$(grep -vx argo <<<"$names")
            echo "::warning::NOT RUN: the part argo, because ARGO_RUNNER is not set"
          fi
          echo "names=$(jq -cRn '[inputs]' <<<"$names")" >>"$GITHUB_OUTPUT"

  test:
    needs: parts
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ${{ matrix.part == 'argo' && vars.ARGO_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 100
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

      # Released clients and Airflow 2 need Python 3.11. The last version is the default.
      - uses: actions/setup-python@v6
        with:
          python-version: |
            3.11
            3.14

      # .ci/install.sh installs Go, Node.js, Kubernetes and MySQL from conda-forge if they are missing.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      # The step's timeout is below the job's, so that the reports of a hung run are uploaded.
      - name: Choose new seeds for the generated tests
        if: github.event_name == 'schedule'
        run: echo "SIGNALBOX_TEST_SEED=$(shuf -i 1-999999999 -n 1)" | tee -a "$GITHUB_ENV"

      - run: .ci/run --full ${{ matrix.part }}
        timeout-minutes: 90

      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-reports-${{ matrix.part }}-${{ github.run_attempt }}
          path: target/test-reports
          if-no-files-found: ignore
          retention-days: 14

  soak:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 130
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"

      - run: ./dev soak
        timeout-minutes: 120

      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: soak-${{ github.run_attempt }}
          path: |
            target/test-reports/soak-*/*.out
            target/test-reports/soak-*/samples.tsv
            target/test-reports/soak-*/witness.txt
            target/test-reports/soak-*/heap
          if-no-files-found: ignore
          retention-days: 14

  # Linux on arm64, and the client on macOS.
  packages:
    if: github.event_name != 'pull_request'
    uses: ./.github/workflows/packages.yml
