# Writes a long log: one line for each hour of four years, with a few warnings to search for.
version: 2
namespace: platform
name: verify-archive
description: Verifies every hourly file in the archive.
owner: Platform
tags: [storage]
assets: [seattle-weather.csv]
script: |
  awk -F, 'NR > 1 {
    for (hour = 0; hour < 24; hour++) {
      printf "\033[32mINFO\033[0m verified archive/%s/%02d.parquet bytes=%d\n", $1, hour, 40000 + rand() * 9000
      files++
    }
    if ($2 > 40) printf "\033[33mWARN\033[0m %s has an unusual rainfall of %s mm\n", $1, $2
  }
  END { printf "\033[1mVerified %d files\033[0m\n", files }' seattle-weather.csv
