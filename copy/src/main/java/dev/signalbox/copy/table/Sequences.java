package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import java.math.BigInteger;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Advances the sequences of the columns that a copy has filled, so that the next INSERT gets an
 * unused number. AUTO_INCREMENT and SQLite's row ids advance by themselves.
 */
final class Sequences {
  private static final Pattern NEXT_VALUE = Pattern.compile("(?s)nextval\\(('[^']+'|`.+`)\\)");

  /** Limits the work on DuckDB, which can only advance a sequence one step at a time. */
  private static final long STEPS_MAX = 100_000_000;

  private static final String SEQUENCE_IN_POSTGRES =
      """
      coalesce(pg_get_serial_sequence(attrelid::regclass::text, attname), (
        select min(refobjid::regclass::text) from pg_attrdef f
        join pg_depend d on classid = 'pg_attrdef'::regclass and objid = f.oid
        join pg_sequence on seqrelid = refobjid where adrelid = attrelid and adnum = attnum
        and pg_get_expr(adbin, adrelid) like 'nextval(%::regclass)'))
      """;

  private final Session session;
  private final TableName table;

  Sequences(Session session, TableName table) {
    this.session = session;
    this.table = table;
  }

  /** Advances the sequences, and returns a warning for each one that could not be advanced. */
  List<String> advance(List<TargetColumn> written) throws SQLException {
    List<String> sequences = sequences();
    List<String> names = sequences.isEmpty() ? List.of() : new Catalog(session).columns(table);
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < sequences.size(); i++) {
      String name = names.get(i);
      boolean filled =
          TargetColumn.find(written, name)
              .filter(column -> SqlTypes.family(column.type().id()) == TypeId.BIGINT)
              .isPresent();
      if (filled && !sequences.get(i).isEmpty() && !advance(name, sequences.get(i))) {
        warnings.add(
            WarningCode.COPY_SEQUENCE.prefix()
                + "Column %s takes its default from the sequence %s, which could not be advanced. It may give numbers that are now in use."
                    .formatted(Quoting.quote(name), sequences.get(i)));
      }
    }
    return warnings;
  }

  /** For each column its sequence, or the empty string. */
  private List<String> sequences() throws SQLException {
    return switch (session.product()) {
      case POSTGRES ->
          PostgresPipe.supports(session)
              ? new Catalog(session).postgresColumns(SEQUENCE_IN_POSTGRES, table)
              : List.of();
      case DUCKDB, MYSQL ->
          new Catalog(session)
              .standardColumns("column_default", table).stream()
                  .map(NEXT_VALUE::matcher)
                  .map(call -> call.matches() ? call.group(1) : "")
                  .toList();
      case SQLITE, OTHER -> List.of();
    };
  }

  private boolean advance(String column, String sequence) throws SQLException {
    String greatest = "select max(" + session.quote(column) + ") m from " + session.quote(table);
    if (session.product() == Product.POSTGRES) {
      return advanceInPostgres(column, sequence, greatest);
    }
    String value = session.string(greatest);
    if (value.isEmpty()) {
      return true;
    }
    if (session.product() == Product.DUCKDB) {
      return advanceInDuckDb(sequence, new BigInteger(value));
    }
    try {
      // MariaDB's setval never moves a sequence backwards.
      session.execute("select setval(" + sequence + ", " + new BigInteger(value) + ")");
      return true;
    } catch (SQLException e) {
      // Tolerate only a syntax or access error. Others may have ended the transaction.
      if (!"42000".equals(e.getSQLState())) {
        throw e;
      }
      return false;
    }
  }

  private boolean advanceInPostgres(String column, String sequence, String greatest)
      throws SQLException {
    String allowed =
        "select 1 from pg_sequence where seqrelid = ?::regclass and seqincrement > 0"
            + " and has_sequence_privilege(seqrelid, 'update') and has_sequence_privilege(seqrelid, 'select')"
            + " and has_column_privilege(?, ?, 'select')";
    if (session.string(allowed, sequence, session.quote(table), column).isEmpty()) {
      return false;
    }
    session.string(
        "select setval(seqrelid, least(m, seqmax)) from (%s) t, %s s, pg_sequence where seqrelid = ?::regclass and m >= last_value"
            .formatted(greatest, sequence),
        sequence);
    return true;
  }

  private boolean advanceInDuckDb(String sequence, BigInteger greatest) throws SQLException {
    // Consume one value to learn the sequence's position, which the catalog lacks after a restart.
    BigInteger next = new BigInteger(session.string("select nextval(" + sequence + ")"));
    BigInteger steps = greatest.subtract(next);
    if (steps.signum() <= 0) {
      return true;
    }
    return steps.compareTo(BigInteger.valueOf(STEPS_MAX)) <= 0
        && new BigInteger(
                    session.string(
                        "select max(nextval(%s)) from range(%s)".formatted(sequence, steps)))
                .compareTo(greatest)
            >= 0;
  }
}
