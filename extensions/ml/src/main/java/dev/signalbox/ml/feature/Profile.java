package dev.signalbox.ml.feature;

import dev.signalbox.ml.read.ColumnData;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;

/** Finds out what the values of one training column have in common. */
final class Profile {
  private final Spool rows;
  private final int position;

  Profile(Spool rows, int position) {
    this.rows = rows;
    this.position = position;
  }

  String name() {
    return rows.columns().get(position).name();
  }

  /** The first value that passes the test, apart from NULLs. */
  Optional<Value> find(Predicate<Value> test) {
    for (int batch = 0; batch < rows.batches(); batch++) {
      ColumnData data = rows.column(batch, position);
      for (int row = 0, length = rows.rows(batch); row < length; row++) {
        Value value = data.value(row);
        if (!(value instanceof Value.Null) && test.test(value)) {
          return Optional.of(value);
        }
      }
    }
    return Optional.empty();
  }

  Optional<Value> first() {
    return find(value -> !Cells.isMissing(value));
  }

  /** Whether every value passes the test or is missing. */
  boolean all(Predicate<Value> test) {
    return find(value -> !Cells.isMissing(value) && !test.test(value)).isEmpty();
  }

  static boolean isNumber(Value value) {
    return !Double.isNaN(Cells.number(value));
  }

  String typeName() {
    return rows.columns().get(position).type().toUpperCase(Locale.ROOT);
  }

  /** The kind of quantity (such as a number or date) that the column's SQL type implies, if any. */
  Optional<Feature.Unit> declaredUnit() {
    TypeId type = rows.columns().get(position).logicalType().id();
    // SQLite does not enforce column types, so they arrive as ANY. Use the declared type's name
    // instead, except NUMERIC: the driver also reports that for an untyped column whose first value
    // is NULL.
    if (type == TypeId.ANY && !typeName().equals("NUMERIC")) {
      type = ColumnType.parse(typeName()).id();
    }
    return Optional.ofNullable(
        switch (type) {
          case BOOLEAN,
              TINYINT,
              SMALLINT,
              INTEGER,
              BIGINT,
              UTINYINT,
              USMALLINT,
              UINTEGER,
              UBIGINT,
              FLOAT,
              DOUBLE,
              DECIMAL ->
              Feature.Unit.NUMBER;
          case DATE, TIMESTAMP, TIMESTAMP_NS, TIMESTAMPTZ -> Feature.Unit.DAYS_SINCE_1970;
          case TIME, TIME_NS, TIMETZ -> Feature.Unit.SECONDS_SINCE_MIDNIGHT;
          default -> typeName().equals("MONEY") ? Feature.Unit.MONEY : null;
        });
  }

  boolean hasOnlyNumbers() {
    return rows.hasOnlyNumbers(position);
  }

  boolean hasOnlySmallNumbers() {
    return rows.hasOnlySmallNumbers(position);
  }

  /** The first distinct values that pass the test and are not missing. */
  List<Value> distinct(Predicate<Value> test, int limit) {
    Set<Value> found = new LinkedHashSet<>();
    Optional<Value> _ =
        find(
            value ->
                !Cells.isMissing(value)
                    && test.test(value)
                    && found.add(value)
                    && found.size() == limit);
    return List.copyOf(found);
  }

  /** The range of the values that can be read as this kind of quantity. */
  DoubleSummaryStatistics range(Feature.Unit unit) {
    DoubleSummaryStatistics range = new DoubleSummaryStatistics();
    Optional<Value> _ =
        find(
            value -> {
              double number = unit.read(value);
              if (!Double.isNaN(number)) {
                range.accept(number);
              }
              return false;
            });
    return range;
  }

  /** Whether the column's lists may be ids: all items are integers, and not all are 0 or 1. */
  boolean mayHaveIdLists() {
    return all(value -> numbers(value).allMatch(number -> number == Math.rint(number)))
        && !all(value -> numbers(value).allMatch(number -> number == 0 || number == 1));
  }

  private static DoubleStream numbers(Value list) {
    return Cells.elements(list, ",").stream().mapToDouble(Cells::number).filter(Double::isFinite);
  }

  /** Whether all values are arrays of numbers, or numbers with commas between them. */
  boolean hasNumberLists() {
    return all(
        value ->
            Cells.elements(value, ",").stream()
                .allMatch(item -> Cells.isMissing(item) || isNumber(item)));
  }

  /** The number of elements in the first value that has any; 1 if none has. */
  int length(String delimiter) {
    return find(value -> !Cells.isMissing(value) && !Cells.elements(value, delimiter).isEmpty())
        .map(value -> Cells.elements(value, delimiter).size())
        .orElse(1);
  }

  /** The distinct categories, unless there are more than the limit. */
  Optional<Category.Vocabulary> vocabulary(Tokens tokens, int limit) {
    Set<String> keys = new HashSet<>();
    Predicate<Value> overflows =
        value -> {
          tokens.split(value).forEach(token -> keys.add(Cells.key(token.value())));
          return keys.size() > limit;
        };
    if (find(overflows).isPresent()) {
      return Optional.empty();
    }
    long numbers = keys.stream().filter(key -> !Double.isNaN(Cells.number(key))).count();
    return Optional.of(
        new Category.Vocabulary(
            tokens, keys.stream().sorted().toList(), numbers > 0, numbers < keys.size()));
  }
}
