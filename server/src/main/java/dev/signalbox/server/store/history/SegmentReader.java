package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.server.raft.search.RunRow;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one segment through a connection of its own. For one thread at a time. */
final class SegmentReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentReader.class);

  private final Connection connection;
  private final Map<String, PreparedStatement> prepared = new HashMap<>();

  SegmentReader(Connection connection) {
    this.connection = connection;
  }

  Optional<FinishedRun> find(long id, long endedFromMs) throws SQLException {
    PreparedStatement statement =
        prepare(
            "SELECT id, name, queue, state, created_ms, ended_ms, summary, body FROM run"
                + " JOIN body USING (id) WHERE id = ? AND ended_ms >= ?");
    statement.setLong(1, id);
    statement.setLong(2, endedFromMs);
    try (ResultSet row = statement.executeQuery()) {
      return row.next()
          ? Optional.of(run(row, BodyCodec.unpack(row.getBytes(8))))
          : Optional.empty();
    }
  }

  /** The ids below the bound, highest first. */
  List<Long> ids(long beforeId, long endedFromMs, int limit) throws SQLException {
    String query = "SELECT id FROM run WHERE id < ? AND ended_ms >= ? ORDER BY id DESC LIMIT ?";
    return ids(query, beforeId, endedFromMs, limit).boxed().toList();
  }

  /** All runs by id, including expired ones. Reads a body only if the run has no summary. */
  List<RunRow> rows() throws SQLException {
    PreparedStatement statement =
        prepare(
            "SELECT id, name, queue, state, created_ms, ended_ms, summary, CASE length(summary)"
                + " WHEN 0 THEN (SELECT body FROM body WHERE body.id = run.id) END FROM run ORDER BY id");
    List<RunRow> found = new ArrayList<>();
    try (ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        byte[] body = rows.getBytes(8);
        try {
          found.add(
              RunSummaries.row(
                  run(rows, body == null ? FinishedRun.NOTHING : BodyCodec.unpack(body))));
        } catch (MalformedException e) {
          LOG.warn(
              "event=history-run-unreadable run=r{} reason=\"{}\"",
              rows.getLong(1),
              e.getMessage());
        }
      }
    }
    return found;
  }

  /** Ids of runs that ended from {@code fromMs} (inclusive) to {@code beforeMs} (exclusive). */
  long[] endedBetween(long fromMs, long beforeMs, int limit) throws SQLException {
    String query = "SELECT id FROM run WHERE ended_ms >= ? AND ended_ms < ? ORDER BY id LIMIT ?";
    return ids(query, fromMs, beforeMs, limit).toArray();
  }

  private LongStream ids(String query, long first, long second, int limit) throws SQLException {
    PreparedStatement statement = prepare(query);
    statement.setLong(1, first);
    statement.setLong(2, second);
    statement.setInt(3, limit);
    LongStream.Builder ids = LongStream.builder();
    try (ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        ids.add(rows.getLong(1));
      }
    }
    return ids.build();
  }

  private static FinishedRun run(ResultSet row, byte[] body) throws SQLException {
    return new FinishedRun(
        row.getLong(1),
        row.getString(2),
        row.getString(3),
        row.getInt(4),
        row.getLong(5),
        row.getLong(6),
        bytes(row.getBytes(7)),
        body);
  }

  // The driver returns null for an empty blob.
  private static byte[] bytes(byte @Nullable [] value) {
    return value == null ? FinishedRun.NOTHING : value;
  }

  private PreparedStatement prepare(String sql) throws SQLException {
    PreparedStatement statement = prepared.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      prepared.put(sql, statement);
    }
    return statement;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
