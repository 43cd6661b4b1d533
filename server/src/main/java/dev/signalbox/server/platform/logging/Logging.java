package dev.signalbox.server.platform.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures Logback in code, because parsing an XML file would slow startup. */
public final class Logging extends ContextAwareBase implements Configurator {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} %msg%n%ex{short}";

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(PATTERN);
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setName("stderr");
    console.setTarget("System.err");
    console.setEncoder(encoder);
    console.addFilter(new RaftRepeatFilter(System::nanoTime));
    console.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.WARN);
    root.addAppender(console);
    context.getLogger("dev.signalbox").setLevel(Level.INFO);
    // Ratis cannot register its bean, because JMX is disabled while it starts, to save time.
    context.getLogger("org.apache.ratis.util.JmxRegister").setLevel(Level.OFF);
    // Jetty would log a warning for each malformed request.
    context.getLogger("org.eclipse.jetty.http").setLevel(Level.ERROR);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Limits {@code java.util.logging} to warnings. Initializing it scans every jar, so this is
   * separate from the rest of the logging setup: only the network listeners, whose libraries use
   * it, wait for that.
   */
  public static void quietJdk() {
    java.util.logging.Logger.getLogger("").setLevel(java.util.logging.Level.WARNING);
    if (isStructured()) {
      JdkLogHandler.install();
    }
  }

  /** Switches to JSON if asked to, and adds priorities if systemd's journal reads the log. */
  public static void format(boolean json) {
    boolean journal = JournalLayout.standardErrorIsJournal();
    if ((json || journal) && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      StructuredLog.install(context, json, journal);
    }
  }

  /** Reports why the program exits: at ERROR in a structured log, otherwise as a plain line. */
  public static void fatal(String message) {
    if (isStructured()) {
      LoggerFactory.getLogger("dev.signalbox.server.Main").error("{}", message);
    } else {
      System.err.println(message);
    }
  }

  private static boolean isStructured() {
    return LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)
            instanceof ch.qos.logback.classic.Logger root
        && root.getAppender(StructuredLog.APPENDER) != null;
  }

  /** Drops the lines that are logged while the condition holds. */
  public static void mute(BooleanSupplier condition) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      Filter<ILoggingEvent> filter =
          new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
              return condition.getAsBoolean() ? FilterReply.DENY : FilterReply.NEUTRAL;
            }
          };
      context
          .getLogger(Logger.ROOT_LOGGER_NAME)
          .iteratorForAppenders()
          .forEachRemaining(
              appender -> {
                // Puts this filter before RaftRepeatFilter, which would otherwise remember a muted
                // line and drop a later identical one as a duplicate.
                var others = appender.getCopyOfAttachedFiltersList();
                appender.clearAllFilters();
                appender.addFilter(filter);
                others.forEach(appender::addFilter);
              });
    }
  }

  /** Sets the log level of Signalbox's own code. Libraries stay at WARN. */
  public static void level(String name) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getLogger("dev.signalbox").setLevel(Level.toLevel(name));
    }
  }
}
