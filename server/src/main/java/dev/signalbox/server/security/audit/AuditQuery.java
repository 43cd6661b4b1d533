package dev.signalbox.server.security.audit;

import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.ListAuditRequest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * One page of an audit log search. Entries with equal timestamps stay on one page, so a timestamp
 * is a cursor that is valid on every server.
 *
 * @param after the last timestamp of the previous page, in microseconds
 */
record AuditQuery(ListAuditRequest filter, OptionalLong after, int size) {
  /** Bounds the time for one page when few rows match all filters. */
  static final int SCANNED_ROWS_MAX = 200_000;

  private static final int PAGE_BYTES_MAX = 2 * 1024 * 1024;

  /** The next page continues after {@code last}, which is empty on the final page. */
  record Page(List<AuditEntry> entries, OptionalLong last) {}

  Page run(Connection reader) throws SQLException, IOException {
    long from = filter.hasSince() ? AuditTimes.micros(filter.getSince()) : 0;
    long to = filter.hasUntil() ? AuditTimes.micros(filter.getUntil()) : Long.MAX_VALUE;
    if (after.isPresent() && filter.getOldestFirst()) {
      from = Math.max(from, after.getAsLong() + 1);
    } else if (after.isPresent()) {
      to = Math.min(to, after.getAsLong());
    }
    try (PreparedStatement select = reader.prepareStatement(sql())) {
      select.setString(1, filter.getCaller());
      select.setString(2, filter.getNamespace());
      select.setString(3, filter.getOperation());
      select.setBoolean(4, filter.getDenied());
      select.setLong(5, from);
      select.setLong(6, to);
      try (ResultSet rows = select.executeQuery()) {
        return page(rows);
      }
    }
  }

  /**
   * Builds the query. Only one filter uses an index. Rows that fail the other filters are returned
   * with a null body, so that the number of scanned rows can be limited.
   */
  private String sql() {
    String index = "by_time WHERE";
    if (filter.getDenied()) {
      index = "by_denial WHERE denied = 1 AND";
    } else if (!filter.getCaller().isEmpty()) {
      index = "by_caller WHERE caller = ?1 AND";
    } else if (!filter.getOperation().isEmpty()) {
      index = "by_operation WHERE operation = ?3 AND";
    } else if (!filter.getNamespace().isEmpty()) {
      index = "by_namespace WHERE namespace = ?2 AND";
    }
    return """
        SELECT time, CASE WHEN ?1 IN ('', caller) AND ?2 IN ('', namespace)
          AND ?3 IN ('', operation) AND denied >= ?4 THEN body END
        FROM entries INDEXED BY %s time >= ?5 AND time < ?6 ORDER BY time %s
        """
        .formatted(index, filter.getOldestFirst() ? "ASC" : "DESC");
  }

  private Page page(ResultSet rows) throws SQLException, IOException {
    List<AuditEntry> entries = new ArrayList<>();
    long last = -1;
    int bytes = 0;
    for (int scanned = 0; rows.next(); scanned++) {
      long time = rows.getLong(1);
      boolean full =
          entries.size() >= size || bytes > PAGE_BYTES_MAX || scanned >= SCANNED_ROWS_MAX;
      if (full && time != last) {
        return new Page(entries, OptionalLong.of(last));
      }
      last = time;
      byte[] body = rows.getBytes(2);
      if (body != null) {
        bytes += body.length;
        entries.add(AuditEntry.parseFrom(body));
      }
    }
    return new Page(entries, OptionalLong.empty());
  }
}
