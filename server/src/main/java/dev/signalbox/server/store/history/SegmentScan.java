package dev.signalbox.server.store.history;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.LongStream;

/** Computes a {@link SegmentInfo} by reading the whole segment. */
final class SegmentScan {
  private SegmentScan() {}

  static SegmentInfo scan(Connection connection, long number) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      long index;
      try (ResultSet row = statement.executeQuery("SELECT log_index FROM applied")) {
        if (!row.next()) {
          throw new SQLException("segment " + number + " has no applied index");
        }
        index = row.getLong(1);
      }
      long[] blocks = blocks(statement);
      try (ResultSet row =
          statement.executeQuery(
              "SELECT count(*), min(created_ms), max(created_ms), min(ended_ms), max(ended_ms)"
                  + " FROM run")) {
        return new SegmentInfo(
            number,
            index,
            row.getLong(1),
            new SegmentInfo.Span(row.getLong(2), row.getLong(3)),
            new SegmentInfo.Span(row.getLong(4), row.getLong(5)),
            blocks);
      }
    }
  }

  private static long[] blocks(Statement statement) throws SQLException {
    LongStream.Builder blocks = LongStream.builder();
    try (ResultSet rows = statement.executeQuery("SELECT id FROM run ORDER BY id")) {
      while (rows.next()) {
        blocks.add(SegmentInfo.block(rows.getLong(1)));
      }
    }
    return blocks.build().distinct().toArray();
  }
}
