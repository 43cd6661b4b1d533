# Copies a file from an unreliable source. It retries with exponential backoff, and uses the copy
# only if it is complete.
version: 2
params: {from: {default: "seattle-weather.csv", help: a file on a share}}
assets: [seattle-weather.csv]
tasks:
  copy:
    retries: {count: 5, delay: 2s, multiplier: 2, delay-max: 1m, jitter: 0.2}
    timeout: 2m
    script: mkdir -p out && cp "$SIGNALBOX_PARAM_from" out/mirror.new
    artifacts: [out/mirror.new]
  verify:
    needs: copy
    script: head -1 out/mirror.new | grep -q '^date,' && mv out/mirror.new out/mirror.csv
    artifacts: [out/mirror.csv]
  refuse:
    needs: verify
    when: any-failed
    script: echo "what came is not the weather" >&2
