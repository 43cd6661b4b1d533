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

/**
 * Where log lines go and how they look: stderr, a line each. In code, since reading a file of XML
 * would slow every start.
 */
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
    // It would tell of the bean that the log is started without.
    context.getLogger("org.apache.ratis.util.JmxRegister").setLevel(Level.OFF);
    // It would warn of each malformed request.
    context.getLogger("org.eclipse.jetty.http").setLevel(Level.ERROR);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Lets libraries that log by the JDK's own means only warn. That is what the ports are made of,
   * and nobody waits for it but them: the JDK looks into every jar for another way to log.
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

  /** Says why the program exits: as a bare line to a person, or as an ERROR entry to a program. */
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
                // First, so that a dropped line does not count as a repeat of a later one.
                var others = appender.getCopyOfAttachedFiltersList();
                appender.clearAllFilters();
                appender.addFilter(filter);
                others.forEach(appender::addFilter);
              });
    }
  }

  /** Sets how much our own code says; libraries only warn. */
  public static void level(String name) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getLogger("dev.signalbox").setLevel(Level.toLevel(name));
    }
  }
}
