# chaos: sourced by dev.

do_chaos() { # ARGS...
  build_is_current || { say "building…" && (do_build); } || return 2
  find_jdk || return 2
  exec "$JDK/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    "-Dsignalbox.test.root=$PWD" -cp "testing/e2e/target/test-classes:$(cat testing/e2e/target/test-class-path)" dev.signalbox.e2e.chaos.Chaos "$@"
}
