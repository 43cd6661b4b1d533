# Counts Seattle's stormy days, and takes a different branch if there are many.
#   bin/signalbox run examples/storms.yaml -p wind=8
version: 2
name: storms
params:
  wind: {type: number, default: "9", help: metres per second from which a day is stormy}
assets: [seattle-weather.csv]
tasks:
  count:
    script: |
      awk -F, -v wind="$SIGNALBOX_PARAM_wind" 'NR > 1 && $5 >= wind { days++ }
        END { print "days=" days + 0 }' seattle-weather.csv >>"$SIGNALBOX_VALUES"
  many:
    needs: count
    if: tasks.count.days > 10
    command: [echo, "${tasks.count.days} stormy days: check the roof"]
  few:
    needs: count
    if: tasks.count.days <= 10
    command: [echo, "only ${tasks.count.days} stormy days"]
