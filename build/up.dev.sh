# up, down: three servers on this machine, as one cluster. Sourced by dev.

up=$root/target/up
up_names=(a b c)
up_grpc=(7070 7071 7072)
up_http=(7080 7081 7082)

up_pid() { # NAME; fails if that server does not run
  local pid
  pid=$(cat "$up/$1/server.pid" 2>/dev/null) && [[ $(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline") == *"--data-dir $up/$1 "* ]] && echo "$pid"
}

up_start() { # INDEX MEMBERS; MEMBERS are addresses to join, or nothing to found the cluster
  local name=${up_names[$1]}
  rm -f "$up/$name/server.address"
  setsid "$root/bin/signalbox" server --data-dir "$up/$name" ${2:+--join "$2"} \
    --listen "127.0.0.1:${up_grpc[$1]}" --http "127.0.0.1:${up_http[$1]}" >>"$up/$name.log" 2>&1 </dev/null &
  up_started[$1]=$!
}

# A server is ready when it is a member and has read the log.
up_await() { # INDEX
  local name=${up_names[$1]}
  until [[ -f $up/$name/server.address ]]; do
    kill -0 "${up_started[$1]}" 2>/dev/null || { tail -n 5 "$up/$name.log" >&2 && return 1; }
    sleep 0.1
  done
}

do_up() { # [--demo]
  local i others='' up_started=()
  [[ $# -eq 0 || $* == --demo ]] || { say "dev: unknown option \"$*\"; usage: ./dev up [--demo]" && return 2; }
  build_if_stale
  mkdir -p "$up"
  if [[ ! -d $up/a && ! -d $up/b && ! -d $up/c ]]; then
    say "starting three servers…"
    up_start 0 ''
    up_await 0
  fi
  for i in 0 1 2; do
    up_pid "${up_names[$i]}" >/dev/null && continue
    # A directory that has a cluster needs no --join; one that was removed comes back as a new member.
    others=$(printf ',127.0.0.1:%s' "${up_grpc[@]/${up_grpc[$i]}/}" | sed 's/,127.0.0.1:\(,\|$\)/\1/')
    up_start "$i" "${others#,}"
  done
  for i in "${!up_started[@]}"; do up_await "$i"; done
  export SIGNALBOX_SERVER=127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072
  bin/signalbox cluster status
  [[ $# -eq 0 ]] || examples/demo/load
  cat <<TEXT

  export SIGNALBOX_SERVER=$SIGNALBOX_SERVER
  bin/signalbox run examples/weather.sql        any server accepts the run
  kill -9 \$(cat target/up/a/server.pid)         the others continue; ./dev up restarts it
  ./dev down                                    stops the servers; their data stays in target/up

Web UI: http://127.0.0.1:${up_http[0]}/ui/
TEXT
}

# With their keepers and all that runs under them, which would outlive them for as long as their lease.
do_down() {
  local name dir process pid servers=() others=()
  for name in "${up_names[@]}"; do
    if pid=$(up_pid "$name"); then servers+=("$pid"); fi
  done
  [[ ${#servers[@]} -eq 0 ]] || kill "${servers[@]}" 2>/dev/null || true
  for process in /proc/[0-9]*; do
    for dir in "$up"/*/worker/keeper-*; do
      [[ ! $process/cwd -ef $dir ]] || up_tree "${process#/proc/}"
    done
  done
  [[ ${#others[@]} -eq 0 ]] || kill -9 "${others[@]}" 2>/dev/null || true
  for pid in ${servers[@]+"${servers[@]}"} ${others[@]+"${others[@]}"}; do
    while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
  done
  say "stopped; ./dev up restarts the servers with their data"
}

up_tree() { # PID; adds it and all below it to others
  local child
  others+=("$1")
  for child in $(cat "/proc/$1/task"/*/children 2>/dev/null); do up_tree "$child"; done
}
