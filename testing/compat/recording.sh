# shellcheck shell=bash
# What record-data and record-secured share. They set sb to the release's launcher, and run in a temporary directory.

work=$(mktemp -d)
pid='' http=''
trap '[[ -z $pid ]] || stop TERM; rm -rf "$work"' EXIT
export SIGNALBOX_WARM_UP=off XDG_CONFIG_HOME=$work/config

start() { # CONFIG
  rm -f data/server.address
  "${sb:?}" server --data-dir data --listen 127.0.0.1:0 --http 127.0.0.1:0 --config "$1" >&2 &
  pid=$!
  until [[ -s data/server.address ]]; do
    kill -0 "$pid"
    sleep 0.1
  done
  { read -r SIGNALBOX_SERVER && read -r http; } <data/server.address
  export SIGNALBOX_SERVER http
}

stop() { # SIGNAL
  kill -"$1" "$pid"
  wait "$pid" || true
  pid=''
}

archive() { # TAR_FILE FILE...
  tar -cf "$1" --owner=0 --group=0 --exclude=data/{lib,log,worker,server.lock} data "${@:2}"
}
