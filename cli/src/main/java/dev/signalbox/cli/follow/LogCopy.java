package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.text.ProtoJson;
import java.util.HashMap;
import java.util.Map;

/**
 * Copies log bytes to stdout and stderr. An attempt's bytes never change, so after a lost
 * connection the copy restarts and skips what it has already written.
 */
public final class LogCopy {
  private record Source(String task, int attempt, Stream stream) {}

  private final Screen screen;
  private final boolean json;
  private final Map<Source, Long> written = new HashMap<>();
  private final Map<Source, Long> read = new HashMap<>();
  private long noticesRead;
  private long noticesShown;
  private boolean incomplete;

  public LogCopy(Screen screen, boolean json) {
    this.screen = screen;
    this.json = json;
  }

  /** Resets the read positions, because the stream restarts from the beginning. */
  public void again() {
    read.clear();
    noticesRead = 0;
  }

  /** Returns false if the chunk was written before. An empty chunk is a heartbeat. */
  public boolean chunk(LogChunk chunk) {
    if (chunk.getTask().isEmpty() && chunk.getData().isEmpty() && !chunk.hasNotice()) {
      return true;
    }
    if (chunk.hasNotice()) {
      noticesRead++;
      incomplete |= LostOutput.reportedBy(chunk.getNotice());
      if (noticesRead > noticesShown) {
        noticesShown = noticesRead;
        notice(chunk);
        return true;
      }
      return false;
    }
    Source source = new Source(chunk.getTask(), chunk.getAttempt(), chunk.getStream());
    long from =
        read.merge(source, (long) chunk.getData().size(), Long::sum) - chunk.getData().size();
    long known = written.getOrDefault(source, 0L);
    int skip = Math.clamp(known - from, 0, chunk.getData().size());
    if (skip == chunk.getData().size()) {
      return false;
    }
    written.put(source, from + chunk.getData().size());
    bytes(chunk.toBuilder().setData(chunk.getData().substring(skip)).build());
    return true;
  }

  /** Whether some of the output is lost or damaged. */
  public boolean incomplete() {
    return incomplete;
  }

  private void bytes(LogChunk chunk) {
    if (json) {
      screen.outLine(ProtoJson.line(chunk));
    } else if (chunk.getStream() == Stream.STDERR) {
      screen.err(chunk.getData().toByteArray());
    } else {
      screen.out(chunk.getData().toByteArray());
    }
    screen.settle();
  }

  private void notice(LogChunk chunk) {
    if (json) {
      screen.outLine(ProtoJson.line(chunk));
    } else {
      String dropped =
          chunk.getNotice().getDroppedBytes() > 0
              ? " (" + chunk.getNotice().getDroppedBytes() + " bytes dropped)"
              : "";
      screen.errLine(
          "signalbox: " + chunk.getTask() + ": " + chunk.getNotice().getText() + dropped);
    }
    screen.settle();
  }
}
