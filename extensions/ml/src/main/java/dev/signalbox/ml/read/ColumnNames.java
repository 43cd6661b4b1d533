package dev.signalbox.ml.read;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Finds the columns of a result by name. */
public final class ColumnNames {
  private ColumnNames() {}

  /** The position of a column, from 0. An exact match wins over one that differs in case. */
  public static OptionalInt find(List<Column> columns, String name) {
    int[] found =
        IntStream.range(0, columns.size())
            .filter(i -> columns.get(i).name().equals(name))
            .toArray();
    if (found.length == 0) {
      found =
          IntStream.range(0, columns.size())
              .filter(i -> columns.get(i).name().equalsIgnoreCase(name))
              .toArray();
    }
    if (found.length > 1) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "the query has %d columns named \"%s\". Rename or remove all but one."
              .formatted(found.length, name));
    }
    return IntStream.of(found).findFirst();
  }

  /**
   * As {@link #find}, but a missing column is an error.
   *
   * @param purpose completes the error message, as in "which the model needs"
   */
  public static int require(List<Column> columns, String name, String purpose) {
    return find(columns, name)
        .orElseThrow(
            () ->
                new ExtendedException(
                    ErrorCode.MODEL_INVALID_ROWS,
                    "the query has no column \"%s\", %s. Its columns are %s."
                        .formatted(
                            name, purpose, list(columns.stream().map(Column::name).toList()))));
  }

  /** Formats the first 30 names for a message. */
  public static String list(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(30, names.size())));
    return names.size() > 30 ? first + " and " + (names.size() - 30) + " more" : first;
  }
}
