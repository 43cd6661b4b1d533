# Archives the data every night and stores it as an artifact. It has a low priority.
#   bin/signalbox artifacts backup --into .
version: 2
schedule: {cron: "0 2 * * *", overlap: skip}
priority: -50
retries: {count: 3, delay: 10s, multiplier: 3}
timeout: 10m
assets: [seattle-weather.csv]
script: mkdir -p out && tar -czhf out/weather.tar.gz seattle-weather.csv
artifacts: [out/weather.tar.gz]
