# Fan-out and fan-in: processes four years in parallel, then combines the results.
version: 2
assets: [seattle-weather.csv]
tasks:
  year:
    for-each: ["2012", "2013", "2014", "2015"]
    artifacts: ["out/years/${each}"]
    script: |
      mkdir -p out/years
      awk -F, -v year="$SIGNALBOX_EACH" '$1 ~ "^" year { sum += $3; days++ }
        END { printf "%.2f %s\n", sum / days, year }' seattle-weather.csv >"out/years/$SIGNALBOX_EACH"
  answer:
    needs: year
    script: sort -rn out/years/* | awk 'NR == 1 { print "the warmest was " $2 }'
