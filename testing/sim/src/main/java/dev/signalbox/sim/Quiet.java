package dev.signalbox.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.LoggerFactory;

/** Turns off the product's logging, which would only report the injected faults. */
final class Quiet {
  private Quiet() {}

  static void logs() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getLogger("dev.signalbox").setLevel(Level.OFF);
    }
  }
}
