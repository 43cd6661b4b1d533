package dev.signalbox.server.store.output;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.StatementEnd;
import dev.signalbox.rows.output.Frame;

/** Converts stored SQL result headers and statement ends to API messages. */
public final class FrameMessages {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private FrameMessages() {}

  public static Head head(Frame.Head head) {
    Head.Builder builder = Head.newBuilder().setStatement(head.statement());
    for (Frame.Column column : head.columns()) {
      builder.addColumns(
          Column.newBuilder()
              .setName(column.name())
              .setType(column.type())
              .setLogicalType(column.logical()));
    }
    return builder.build();
  }

  public static StatementEnd statementEnd(Frame.StatementEnd end) {
    Duration duration =
        Duration.newBuilder()
            .setSeconds(end.durationNs() / NANOS_PER_SECOND)
            .setNanos((int) (end.durationNs() % NANOS_PER_SECOND))
            .build();
    return StatementEnd.newBuilder()
        .setStatement(end.statement())
        .setRows(end.rows())
        .setDuration(duration)
        .setError(end.error())
        .setSqlState(end.sqlState())
        .build();
  }
}
