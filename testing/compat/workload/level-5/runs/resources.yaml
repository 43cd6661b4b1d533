# no directory
tasks:
  limited: {resources: {cpus: 0.5, memory: 64MiB, memory-max: 128MiB, processes: 50}, retries: 1, command: ["true"]}
  fails: {script: 'echo kept >report; exit 1', artifacts: report, artifacts-always: true, optional: true}
  reads: {needs: fails, when: all-done, command: [cat, report]}
  separate: {job: count, separate: true}
  sets:
    sets-vars: season
    script: |
      echo 'signalbox_vars={"season": "winter"}' >>"$SIGNALBOX_VALUES"
