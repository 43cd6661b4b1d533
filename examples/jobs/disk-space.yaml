# A minimal useful job: fails when the disk is nearly full.
version: 2
script: df -P . | awk 'NR == 2 { print $5, "of", $6, "are used"; exit int($5) > 98 }'
