package dev.signalbox.server.platform.logging;

import java.util.Objects;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/** Sends the warnings and errors of {@code java.util.logging} to our log. */
final class JdkLogHandler extends Handler {
  private final SimpleFormatter formatter = new SimpleFormatter();

  static void install() {
    Logger root = Logger.getLogger("");
    for (Handler handler : root.getHandlers()) {
      root.removeHandler(handler);
    }
    root.addHandler(new JdkLogHandler());
  }

  @Override
  public void publish(LogRecord entry) {
    var log = LoggerFactory.getLogger(Objects.requireNonNullElse(entry.getLoggerName(), "jdk"));
    int level = entry.getLevel().intValue();
    if (level >= Level.SEVERE.intValue()) {
      log.error(formatter.formatMessage(entry), entry.getThrown());
    } else if (level >= Level.WARNING.intValue()) {
      log.warn(formatter.formatMessage(entry), entry.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
