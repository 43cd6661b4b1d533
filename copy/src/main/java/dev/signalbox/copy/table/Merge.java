package dev.signalbox.copy.table;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Updates and adds rows by their keys. Unlike an upsert, it needs no unique index. */
final class Merge {
  /** A timestamp in SQLite, without the differences between its usual spellings. */
  private static final String SPELLING =
      "rtrim(rtrim(replace(#, 'T', ' ') || iif(instr(#, '.'), '', '.'), '0'), '.')";

  private final Session session;
  private final String table;
  private final TableName staged;
  private final String rows;
  private final List<String> keys;
  private final List<String> others;

  Merge(Session session, TableName target, TableName staged, List<String> columns, CopySpec spec) {
    this.session = session;
    this.table = session.quote(target);
    this.staged = staged;
    this.rows = session.quote(staged);
    Predicate<String> isKey = name -> spec.keys().stream().anyMatch(name::equalsIgnoreCase);
    this.keys = columns.stream().filter(isKey).toList();
    this.others = columns.stream().filter(isKey.negate()).toList();
  }

  /**
   * Updates the rows that exist, and returns the clauses that select the others from the staged
   * table, whose alias is {@code s}.
   *
   * @param timestamps the columns that hold timestamps
   */
  String update(List<String> timestamps) throws SQLException, IOException {
    if (session.product() == Product.POSTGRES) {
      session.execute("analyze " + rows);
    }
    for (String key : keys) {
      if (session.product() == Product.SQLITE && timestamps.contains(key)) {
        respell(session.quote(key));
      }
    }
    requireDistinctKeys();
    String matches = each(keys, "t.# = s.#", " and ");
    if (!others.isEmpty()) {
      session.execute(
          session.product() == Product.MYSQL
              ? "update %s t join %s s on %s set %s"
                  .formatted(table, rows, matches, each(others, "t.# = s.#", ", "))
              : "update %s as t set %s from %s s where %s"
                  .formatted(table, each(others, "# = s.#", ", "), rows, matches));
    }
    return " left join %s t on %s where t.%s is null"
        .formatted(table, matches, session.quote(keys.getFirst()));
  }

  /** SQLite compares spellings, so a key that the table lacks takes that of the same time there. */
  private void respell(String key) throws SQLException {
    String index = session.quote(staged.sibling("_signalbox_spelling"));
    session.execute(
        "create index %s on %s (%s)"
            .formatted(index, session.quote(staged.table()), SPELLING.replace("#", key)));
    session.execute(
        """
        update %1$s as s set %3$s = found.k from (
          select s.rowid r, min(iif(%6$s, t.%3$s, null)) k from %2$s t cross join %1$s s on %4$s = %5$s
          where typeof(t.%3$s) = 'text' and typeof(s.%3$s) = 'text'
          group by s.rowid having not max(t.%3$s = s.%3$s and %6$s) and max(%6$s)
        ) found where s.rowid = found.r
        """
            .formatted(
                rows,
                table,
                key,
                SPELLING.replace("#", "s." + key),
                SPELLING.replace("#", "t." + key),
                sameOtherKeys(key)));
    session.execute("drop index " + index);
  }

  private String sameOtherKeys(String key) {
    List<String> rest = keys.stream().filter(each -> !session.quote(each).equals(key)).toList();
    return rest.isEmpty()
        ? "1"
        : each(
            rest,
            "(t.# = s.# or "
                + SPELLING.replace("#", "t.#")
                + " = "
                + SPELLING.replace("#", "s.#")
                + ")",
            " and ");
  }

  private void requireDistinctKeys() throws SQLException, IOException {
    String names = session.quote(keys, ", ");
    // SQLite's staged table lacks the collations, which the first part of a union supplies.
    String source =
        session.product() == Product.SQLITE
            ? "(select %1$s from %2$s where 0 union all select %1$s from %3$s)"
                .formatted(names, table, rows)
            : rows;
    session.query(
        "select %1$s from %2$s group by %1$s having count(*) > 1 or %3$s limit 1"
            .formatted(names, source, each(keys, "# is null", " or ")),
        bad -> {
          if (bad.next()) {
            throw CopyErrors.invalid(
                "the key "
                    + JsonText.TRUSTING.of(new Value.Array(bad.values()))
                    + " has a NULL, or occurs twice in the result");
          }
          return 0;
        });
  }

  private String each(List<String> names, String template, String separator) {
    return names.stream()
        .map(name -> template.replace("#", session.quote(name)))
        .collect(Collectors.joining(separator));
  }
}
