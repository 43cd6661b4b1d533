workdir: /
params: {shop: north}
state: {n: "0"}
state-key: ${params.shop}
sends: arrived
env: {N: "${state.n}"}
script: |
  echo "after $N"
  echo n=$((N + 1)) >>"$SIGNALBOX_VALUES"
  echo 'signalbox_event={"event": "arrived", "id": "'"$SIGNALBOX_RUN"'", "fields": {"region": "west"}}' >>"$SIGNALBOX_VALUES"
