package dev.signalbox.ml.optimize;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An optimization's input rows, in memory. Columns are named as the statement spells them. */
final class SelectedRows {
  private static final int SHOWN_CHARS_MAX = 40;

  private final List<String> keys;
  private final Map<String, List<Value>> columns = new HashMap<>();
  private final List<Long> numbers = new ArrayList<>();

  /**
   * Reads all rows.
   *
   * @param positions each name's column; column 0 has the row's number
   * @throws ExtendedException if there are no rows, too many, or two with the same key
   */
  SelectedRows(Batches batches, Map<String, Integer> positions, List<String> keys)
      throws SQLException {
    this.keys = keys;
    positions.keySet().forEach(name -> columns.put(name, new ArrayList<>()));
    for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
      if (batches.count() > Problem.VARIABLES_MAX) {
        throw Problem.tooLarge(Problem.VARIABLES_MAX, "rows");
      }
      for (int row = 0; row < batch.rows(); row++) {
        numbers.add(((Value.Int) batch.value(row, 0)).value());
        for (Map.Entry<String, Integer> position : positions.entrySet()) {
          column(position.getKey()).add(batch.value(row, position.getValue()));
        }
      }
    }
    if (numbers.isEmpty()) {
      throw new ExtendedException(
          ErrorCode.SOLVER_INVALID_ROWS,
          "the query returns no rows, so there is nothing to optimize.");
    }
    Set<List<Value>> seen = new HashSet<>();
    for (int row = 0; row < count(); row++) {
      if (!seen.add(key(row))) {
        throw new ExtendedException(
            ErrorCode.SOLVER_INVALID_ROWS,
            "several rows have %s. Remove the duplicates, or add a column to variables."
                .formatted(describe(row)));
      }
    }
  }

  int count() {
    return numbers.size();
  }

  /** The row's number in the database. */
  long rowNumber(int row) {
    return numbers.get(row);
  }

  int[] all() {
    return IntStream.range(0, count()).toArray();
  }

  /** The rows of each distinct value. As in SQL, the NULLs are one group. */
  List<int[]> groups(Name column) {
    Map<Value, IntStream.Builder> groups = new LinkedHashMap<>();
    List<Value> values = column(column.text());
    for (int row = 0; row < count(); row++) {
      groups.computeIfAbsent(values.get(row), _ -> IntStream.builder()).add(row);
    }
    return groups.values().stream().map(rows -> rows.build().toArray()).toList();
  }

  double number(Name column, int row) {
    Value value = column(column.text()).get(row);
    double number =
        switch (value) {
          case Value.Bool(boolean truth) -> truth ? 1 : 0;
          case Value.Int(long integer) -> (double) integer;
          case Value.Real(double real) -> real;
          case Value.Text(_, String text) -> parse(text);
          default -> Double.NaN;
        };
    if (!Double.isFinite(number)) {
      throw new ExtendedException(
          ErrorCode.SOLVER_INVALID_ROWS,
          "%s is %s in the row with %s, but the formula needs a finite number. Replace the value or filter the row in the SELECT."
              .formatted(column.text(), show(value), describe(row)),
          column.offset());
    }
    return number;
  }

  private static double parse(String text) {
    try {
      return new BigDecimal(text.strip()).doubleValue();
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  /** A row's key for a message, such as {@code plant='a', week=3}. */
  String describe(int row) {
    return keys.stream()
        .map(key -> key + "=" + show(column(key).get(row)))
        .collect(Collectors.joining(", "));
  }

  private List<Value> key(int row) {
    return keys.stream().map(key -> column(key).get(row)).toList();
  }

  private List<Value> column(String name) {
    return Objects.requireNonNull(columns.get(name));
  }

  private static String show(Value value) {
    return switch (value) {
      case Value.Null _ -> "NULL";
      case Value.Bool(boolean truth) -> Boolean.toString(truth);
      case Value.Int(long integer) -> Long.toString(integer);
      case Value.Real(double real) -> Double.toString(real);
      case Value.Text(_, String text) ->
          "'"
              + (text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "…" : text)
              + "'";
      case Value.Bytes _ -> "a binary value";
      case Value.Array _ -> "an array";
    };
  }
}
