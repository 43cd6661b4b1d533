# Samples the machine for most of each minute, so that a run is nearly always active.
version: 2
namespace: platform
name: monitor
description: Samples the machine's load, memory and disk space.
owner: Platform
tags: [monitoring]
schedule: {cron: "* * * * *", overlap: queue}
tasks:
  disk:
    script: df -h .
  sample:
    script: |
      for _ in $(seq 28); do
        read -r load _ </proc/loadavg
        free=$(awk '/^MemAvailable/ { print int($2 / 1024) }' /proc/meminfo)
        printf '\033[2m%s\033[0m \033[32mINFO\033[0m load=%s memory_available_mib=%s\n' "$(date -u +%T)" "$load" "$free"
        sleep 2
      done
      echo "load=$load" >>"$SIGNALBOX_VALUES"
  record:
    needs: [disk, sample]
    command: [echo, "The load is ${tasks.sample.load}"]
