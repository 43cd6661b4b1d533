# An archive of the data every night, stored with its run. It waits behind all other work.
#   bin/signalbox artifacts backup --into .
schedule: {cron: "0 2 * * *", overlap: skip}
priority: -50
retries: {count: 3, delay: 10s, multiplier: 3}
timeout: 10m
assets: [seattle-weather.csv]
script: mkdir -p out && tar -czhf out/weather.tar.gz seattle-weather.csv
artifacts: [out/weather.tar.gz]
