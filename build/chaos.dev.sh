# chaos, soak: sourced by dev.

do_chaos() { build_for_e2e && exec_e2e chaos.Chaos "$@"; }

do_soak() { # ARGS...
  build_for_e2e && mkdir -p target/test-reports || return 2
  # The cluster's processes inherit TMPDIR, by which the soak test recognizes them.
  TMPDIR=$(mktemp -d "$PWD/target/test-reports/soak-XXXX")/tmp
  export TMPDIR SIGNALBOX_REBUILD=off SIGNALBOX_WARM_UP=off
  exec_e2e soak.Soak "$@"
}

build_for_e2e() {
  build_is_current || { say "building…" && (do_build); } || return 2
  find_jdk || return 2
}

exec_e2e() { # CLASS ARGS...
  exec "$JDK/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    "-Dsignalbox.test.root=$PWD" -cp "testing/e2e/target/test-classes:$(cat testing/e2e/target/test-class-path)" "dev.signalbox.e2e.$1" "${@:2}"
}
