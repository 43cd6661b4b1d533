package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.tabular.Doubles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Spells the floats that a merge writes to a text key as the table does. Release 0.4 wrote {@code
 * 1001.0} and 0.5 writes {@code 1001}, so a merge would otherwise add each row again.
 */
final class FloatKeys {
  private final DoubleFunction<String> own;
  private final DoubleFunction<String> other;

  /** The table's keys in each spelling, sorted. Keys that both spell alike are in neither. */
  private final double[] inOwn;

  private final double[] inOther;

  FloatKeys(Session session, TableName table, String column) throws SQLException {
    boolean old = session.rules() == JobRules.V0_4;
    own = old ? Double::toString : Doubles::text;
    other = old ? Doubles::text : Double::toString;
    String query = "select distinct " + session.quote(column) + " from " + session.quote(table);
    inOther = spelled(session, query, other, own);
    inOwn = inOther.length == 0 ? inOther : spelled(session, query, own, other);
  }

  private static double[] spelled(
      Session session, String query, DoubleFunction<String> as, DoubleFunction<String> notAs)
      throws SQLException {
    DoubleStream.Builder found = DoubleStream.builder();
    try {
      session.query(
          query,
          rows -> {
            while (rows.next()) {
              String key = Texts.of(rows.values().getFirst()).strip();
              if (Numbers.isNumberInSqlite(key)) {
                double number = Double.parseDouble(key);
                if (key.equals(as.apply(number)) && !key.equals(notAs.apply(number))) {
                  found.add(number);
                }
              }
            }
            return 0;
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found.build().sorted().toArray();
  }

  /** A new key follows the table, if that has only one spelling. */
  String text(double key) {
    boolean asOther =
        inOther.length > 0 && (inOwn.length == 0 || (has(inOther, key) && !has(inOwn, key)));
    return (asOther ? other : own).apply(key);
  }

  /** For the log, if an earlier merge has doubled rows. */
  Optional<String> warning() {
    return Arrays.stream(inOther)
        .filter(key -> has(inOwn, key))
        .mapToObj(
            key ->
                "Warning: the table has both the keys %s and %s, and only the first is updated. Delete the rows that are doubled."
                    .formatted(own.apply(key), other.apply(key)))
        .findFirst();
  }

  private static boolean has(double[] keys, double key) {
    return Arrays.binarySearch(keys, key) >= 0;
  }
}
