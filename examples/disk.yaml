# Fails when the disk is nearly full. Register the job, then run it by name:
#   bin/signalbox job apply examples/disk.yaml
#   bin/signalbox run disk
version: 2
name: disk
script: df -P . | awk 'NR == 2 { print $5, "of", $6, "are used"; exit int($5) > 95 }'
