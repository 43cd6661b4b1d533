package dev.signalbox.server.platform.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Starts each line with a syslog priority such as {@code <4>}, which systemd's journal removes. */
final class JournalLayout extends LayoutBase<ILoggingEvent> {
  private final Layout<ILoggingEvent> lines;

  JournalLayout(Layout<ILoggingEvent> lines) {
    this.lines = lines;
  }

  /**
   * Whether stderr is connected to systemd's journal. A process with redirected stderr can still
   * inherit JOURNAL_STREAM, so the inode in that variable must match stderr's.
   */
  static boolean standardErrorIsJournal() {
    String stream = System.getenv("JOURNAL_STREAM");
    if (stream == null) {
      return false;
    }
    try {
      String inode = stream.substring(stream.indexOf(':') + 1);
      return Files.readSymbolicLink(Path.of("/proc/self/fd/2"))
          .toString()
          .equals("socket:[" + inode + "]");
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    String priority = "<" + LevelToSyslogSeverity.convert(event) + ">";
    return lines
        .doLayout(event)
        .lines()
        .map(line -> priority + line + "\n")
        .collect(Collectors.joining());
  }
}
