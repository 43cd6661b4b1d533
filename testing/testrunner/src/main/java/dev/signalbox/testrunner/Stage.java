package dev.signalbox.testrunner;

import java.util.Locale;

/** Suites of different stages never run at the same time. The stages run in this order. */
enum Stage {
  SHARED,
  /** Runs one JVM at a time, because a machine can have only one test cluster. */
  CONTAINERS,
  /** Runs one JVM at a time, because each class needs all the CPU. */
  ALONE,
  /** Separate, because Chromium aborts requests when a test changes network interfaces. */
  BROWSERS;

  boolean isSerial() {
    return this == CONTAINERS || this == ALONE;
  }

  String reportSuffix() {
    return this == SHARED ? "" : "-" + name().toLowerCase(Locale.ROOT);
  }
}
