package dev.signalbox.server.platform.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;

/**
 * Sets up machine-readable logging: JSON, systemd journal format, or both. Everything else that
 * Java code writes to standard error becomes a log entry too.
 */
final class StructuredLog {
  static final String APPENDER = "structured";

  /** Has no timestamp, because the journal adds one. */
  private static final String JOURNAL_PATTERN = "%-5level %logger{0} %msg%n%ex{short}";

  private StructuredLog() {}

  static void install(LoggerContext context, boolean json, boolean journal) {
    Layout<ILoggingEvent> layout = json ? new JsonLayout() : text(context);
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setLayout(journal ? new JournalLayout(layout) : layout);
    encoder.setCharset(StandardCharsets.UTF_8);
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(context);
    appender.setName(APPENDER);
    appender.setEncoder(encoder);
    // Uses a PrintStream to swallow write errors, which would stop the appender permanently.
    var standardError = new EscapingOutput(new FileOutputStream(FileDescriptor.err));
    appender.setOutputStream(new PrintStream(standardError));
    appender.addFilter(new RaftRepeatFilter(System::nanoTime));
    appender.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(appender);

    Logger stray = context.getLogger("stderr");
    System.setErr(new PrintStream(new LineOutput(stray::warn), true, StandardCharsets.UTF_8));
  }

  private static Layout<ILoggingEvent> text(LoggerContext context) {
    PatternLayout layout = new PatternLayout();
    layout.setContext(context);
    layout.setPattern(JOURNAL_PATTERN);
    layout.start();
    return layout;
  }
}
