package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.replica.RunQuery;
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
  private static final String LIGHT =
      "SELECT id, name, queue, state, created_ms, ended_ms, summary FROM run WHERE id < ? AND id >"
          + " ? AND ended_ms >= ?";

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

  /** Light rows that match, newest id first, only ids greater than the given one. */
  List<FinishedRun> list(RunQuery query, long aboveId, long endedFromMs) throws SQLException {
    List<FinishedRun> found = new ArrayList<>();
    if (query.states().isEmpty()) {
      list(query, -1, new Bounds(aboveId, endedFromMs), found);
    }
    // One state at a time, since an index gives the order only for a single value.
    for (RunState state : query.states()) {
      list(query, state.ordinal(), new Bounds(aboveId, endedFromMs), found);
    }
    return found;
  }

  private record Bounds(long aboveId, long endedFromMs) {}

  /** A condition of SQL that lets through what {@link FullName#matches} does. */
  private record NameFilter(String sql, String value) {
    static NameFilter of(String filter) {
      if (!filter.endsWith("/")) {
        return new NameFilter("name = ?", filter);
      }
      // No name has a sign that means something in a pattern. The subquery makes SQLite use the
      // index
      // of names: it would otherwise read every row to find a namespace with few runs.
      return filter.equals(FullName.DEFAULT + "/")
          ? new NameFilter("name NOT GLOB ?", "*/*")
          : new NameFilter("id IN (SELECT id FROM run WHERE name GLOB ?)", filter + "*");
    }
  }

  private void list(RunQuery query, int state, Bounds bounds, List<FinishedRun> into)
      throws SQLException {
    boolean anyTime = query.createdAfterMs() == 0 && query.createdBeforeMs() == Long.MAX_VALUE;
    NameFilter name = NameFilter.of(query.name());
    String sql =
        LIGHT
            + (state < 0 ? "" : " AND state = ?")
            + (query.name().isEmpty() ? "" : " AND " + name.sql())
            + (query.queue().isEmpty() ? "" : " AND queue = ?")
            + (anyTime ? "" : " AND created_ms >= ? AND created_ms < ?")
            + " ORDER BY id DESC LIMIT ?";
    PreparedStatement statement = prepare(sql);
    int at = 1;
    statement.setLong(at++, query.beforeId());
    statement.setLong(at++, bounds.aboveId);
    statement.setLong(at++, bounds.endedFromMs);
    if (state >= 0) {
      statement.setInt(at++, state);
    }
    if (!query.name().isEmpty()) {
      statement.setString(at++, name.value());
    }
    if (!query.queue().isEmpty()) {
      statement.setString(at++, query.queue());
    }
    if (!anyTime) {
      statement.setLong(at++, query.createdAfterMs());
      statement.setLong(at++, query.createdBeforeMs());
    }
    statement.setInt(at, query.limit());
    try (ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        into.add(run(rows, FinishedRun.NOTHING));
      }
    }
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

  /** Ids of runs that ended in the span of time, the end left out. */
  long[] endedBetween(long fromMs, long beforeMs, int limit) throws SQLException {
    PreparedStatement statement =
        prepare("SELECT id FROM run WHERE ended_ms >= ? AND ended_ms < ? ORDER BY id LIMIT ?");
    statement.setLong(1, fromMs);
    statement.setLong(2, beforeMs);
    statement.setInt(3, limit);
    LongStream.Builder ids = LongStream.builder();
    try (ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        ids.add(rows.getLong(1));
      }
    }
    return ids.build().toArray();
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

  // The driver gives null for a blob of no bytes.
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
