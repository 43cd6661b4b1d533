package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.table.ExactQuery;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Hashes rows so that a wider type, or a new column without values, changes nothing. */
final class RowHashes {
  interface Reader {
    void read(List<String> names, List<Value> row);
  }

  private RowHashes() {}

  static void read(Session session, String query, Reader reader) throws SQLException, IOException {
    new ExactQuery(session, query, true)
        .run(
            rows -> rows,
            (rows, _) -> {
              List<String> names =
                  rows.columns().stream()
                      .map(column -> column.name().toLowerCase(Locale.ROOT))
                      .toList();
              while (rows.next()) {
                session.checkCancelled();
                reader.read(names, rows.values());
              }
            });
  }

  static String select(Session session, List<TargetColumn> columns, String relation) {
    return columns.stream()
        .map(
            column -> SourceTable.item(session, "", column) + " as " + session.quote(column.name()))
        .collect(Collectors.joining(", ", "select ", " from " + relation));
  }

  static long of(List<String> names, List<Value> row) {
    return of(names, row, _ -> true);
  }

  static long of(List<String> names, List<Value> row, Predicate<String> included) {
    long sum = 1;
    for (int i = 0; i < row.size(); i++) {
      if (!(row.get(i) instanceof Value.Null) && included.test(names.get(i))) {
        sum += hash(names.get(i).hashCode(), text(row.get(i)));
      }
    }
    return mix(sum);
  }

  static long hash(long seed, String text) {
    long hash = mix(seed + 1);
    for (int i = 0; i < text.length(); i++) {
      hash = Long.rotateLeft((hash ^ text.charAt(i)) * 0x9e3779b97f4a7c15L, 29);
    }
    return mix(hash + text.length());
  }

  private static long mix(long value) {
    long hash = (value ^ (value >>> 32)) * 0x9e3779b97f4a7c15L;
    hash = (hash ^ (hash >>> 29)) * 0xd6e8feb86659fd93L;
    return hash ^ (hash >>> 32);
  }

  /** Equal for equal numbers of different types. */
  static String text(Value value) {
    return switch (value) {
      case Value.Int(long number) -> Long.toString(number);
      case Value.Real(double number) when Double.isFinite(number) ->
          BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
      case Value.Text(Value.Kind kind, String text)
          when kind == Value.Kind.DECIMAL && text.contains(".") ->
          text.replaceFirst("\\.?0*$", "");
      case Value.Text text -> text.value();
      default -> JsonText.TRUSTING.of(value);
    };
  }
}
