# A daily weather report. It checks the data, counts each kind of day in parallel, and warns of
# heavy rain. The comparison with the previous year fails for 2012, the first year in the data.
# The report is still produced, and notes the missing comparison.
version: 2
schedule: {cron: "0 6 * * *", timezone: America/Los_Angeles}
params:
  day: {type: date, default: 2014-03-05, help: a day from 2012 to 2015}
assets: [seattle-weather.csv]
defaults:
  timeout: 1m
  env: {DAY: "${params.day}"}
tasks:
  whole: {job: data-check}
  pick:
    needs: whole
    script: |
      line=$(grep "^$DAY," seattle-weather.csv)
      echo "$line" | awk -F, '{ print "rain=" $2; print "kind=" $6 }' >>"$SIGNALBOX_VALUES"
  count:
    needs: pick
    for-each: [rain, sun, fog, snow]
    script: |
      awk -F, -v year="${DAY%%-*}" -v kind="$SIGNALBOX_EACH" '$1 ~ "^" year && $6 == kind { days++ }
        END { print kind, days + 0 }' seattle-weather.csv
  year-before:
    needs: pick
    script: grep "^$((${DAY%%-*} - 1))-${DAY#*-}," seattle-weather.csv
  warn:
    needs: pick
    if: tasks.pick.rain > 20
    command: [echo, "${params.day} brings ${tasks.pick.rain} mm of rain"]
  alone:
    needs: year-before
    when: any-failed
    script: echo "there is nothing to compare $DAY with"
  report:
    needs: [pick, count, year-before]
    when: all-done
    script: mkdir -p out && echo "the report of $DAY is done" >out/daily-weather.txt
    artifacts: [out/daily-weather.txt]
hooks:
  before: {script: test -s seattle-weather.csv}
  always: {script: cat out/daily-weather.txt}
