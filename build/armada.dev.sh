# armada: an Armada that runs nothing, to try its job status with. Sourced by dev.

do_armada() { # [PORT]
  build_if_stale
  find_jdk
  exec "$JDK/bin/java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$dist/lib/*" \
    dev.signalbox.armada.scripted.Main "$@"
}
