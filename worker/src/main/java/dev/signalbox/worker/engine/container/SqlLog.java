package dev.signalbox.worker.engine.container;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.sql.FrameLine;
import dev.signalbox.worker.output.OutputWriter;
import java.util.Optional;

/** Parses a SQL container's log from the start, separating results from log text. */
public final class SqlLog extends LineSink {
  private final OutputWriter writer;
  private long offset;
  private boolean spooled;
  private boolean ended;
  private boolean gap;

  public SqlLog(OutputWriter writer) {
    super(writer);
    this.writer = writer;
  }

  /** A parser that continues at this offset in the spool file, which has the remaining results. */
  public SqlLog rest() {
    SqlLog rest = new SqlLog(writer);
    rest.offset = offset;
    rest.gap = gap;
    return rest;
  }

  @Override
  protected void line(byte[] bytes) throws InterruptedException {
    if (spooled) {
      return;
    }
    Optional<FrameLine> decoded = FrameLine.decode(bytes);
    if (decoded.isEmpty()) {
      writer.write(StreamKind.STDERR, bytes, 0, bytes.length);
      return;
    }
    FrameLine line = decoded.get();
    gap |= line.offset() != offset;
    spooled = line.kind() == FrameLine.Kind.SPOOL;
    ended = line.kind() == FrameLine.Kind.END;
    if (!gap) {
      writer.writeResults(line.bytes());
      offset += line.bytes().length;
    }
  }

  /** Whether the program has switched from its log to a spool file for the remaining results. */
  @Override
  public boolean isDone() {
    return spooled;
  }

  /** Whether the program has written its last line. */
  public boolean hasEnded() {
    return ended;
  }

  /** Whether all of the SQL program's results are in the output file. */
  public boolean isWhole() {
    return ended && !gap && !writer.lostResults();
  }

  /** Turns a success into LOST if the results are incomplete. */
  public static Outcome checked(Outcome outcome, boolean whole) {
    return whole || outcome.state() != AttemptState.SUCCEEDED
        ? outcome
        : Outcome.lost(
            ErrorCode.CONTAINER_OUTPUT_LOST,
            "the statements have run, but their results are incomplete: the"
                + " container's log is gone, or the results exceed sql.output-max");
  }
}
