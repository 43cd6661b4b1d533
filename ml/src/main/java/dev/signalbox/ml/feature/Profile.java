package dev.signalbox.ml.feature;

import dev.signalbox.core.output.Value;
import dev.signalbox.ml.read.ColumnData;
import dev.signalbox.ml.read.Spool;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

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

  /** The first value that is not missing. */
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

  /** The unit in which all values are single numbers, if there is one. */
  Optional<Feature.Unit> unit() {
    if (rows.hasOnlyNumbers(position) || all(Profile::isNumber)) {
      return Optional.of(Feature.Unit.NUMBER);
    }
    if (all(value -> !Double.isNaN(Cells.days(value)))) {
      return Optional.of(Feature.Unit.DAYS_SINCE_1970);
    }
    return all(value -> !Double.isNaN(Cells.seconds(value)))
        ? Optional.of(Feature.Unit.SECONDS_SINCE_MIDNIGHT)
        : Optional.empty();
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
