package dev.signalbox.kubernetes.argo;

import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.container.LineSink;
import dev.signalbox.worker.output.LogSink;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Filters out the lines that Argo's executor writes into the program's log. */
final class ExecutorLines extends LineSink {
  /** An executor line as text, or in the JSON of Argo 3 or 4, whose key orders differ. */
  private static final Pattern LOGGED =
      Pattern.compile(
          "time=.{1,40} level=\\w+ msg=.* argo=true\\b|\\{\"argo\":true,.*\"msg\":"
              + "|\\{\"time\":\"[^\"]{1,40}\",\"level\":\"\\w+\",\"msg\":.*,\"argo\":true[,}]");

  private static final Pattern EXIT = Pattern.compile("Error: exit status \\d+\n");

  private boolean exited;

  ExecutorLines(LogSink next) {
    super(next);
  }

  @Override
  protected void line(byte[] line) throws InterruptedException {
    String text = new String(line, StandardCharsets.ISO_8859_1);
    Matcher logged = LOGGED.matcher(text);
    if (text.contains("argo") && logged.find()) {
      if (logged.start() > 0) {
        // The executor's line was appended to program output that lacked a trailing newline. Keep
        // the program's part, as a line of its own.
        line[logged.start()] = '\n';
        next.write(StreamKind.STDOUT, line, 0, logged.start() + 1);
      }
      exited |= text.contains("sub-process exited");
    } else if (!exited || !EXIT.matcher(text).matches()) {
      next.write(StreamKind.STDOUT, line, 0, line.length);
    }
  }
}
