package dev.signalbox.testrunner;

import java.util.Locale;

/** Suites of different stages never run at the same time. The stages run in this order. */
enum Stage {
  SHARED,
  /** Runs one JVM at a time, because a machine can have only one test cluster. */
  CONTAINERS,
  /** Runs one JVM at a time, because each class needs all the CPU. */
  ALONE,
  /** Chromium aborts its requests when another test adds or removes a network interface. */
  BROWSERS;

  boolean isSerial() {
    return this == CONTAINERS || this == ALONE;
  }

  String reportSuffix() {
    return this == SHARED ? "" : "-" + name().toLowerCase(Locale.ROOT);
  }
}
