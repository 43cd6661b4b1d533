package dev.signalbox.ml.feature;

import dev.signalbox.ml.feature.Feature.Unit;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.read.Spool;
import dev.signalbox.rows.output.Value;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Decides whether a column has one number in each row, and how that number becomes a float. */
final class NumberDerivation {
  /** How many distinct values a guess is based on. */
  private static final int SAMPLE_VALUES = 10_000;

  /** A model stores this many values that stand for a missing number. Any other is an error. */
  private static final int ODD_VALUES_MAX = 100;

  /** Text is a quantity if this share of its distinct values is. */
  private static final double TEXT_SHARE_MIN = 0.9;

  private static final Pattern DIGITS = Pattern.compile("\\s*+\\d++\\s*+");
  private static final Pattern CODE = Pattern.compile("\\s*+(0\\d++|\\d{8,}+)\\s*+");

  private final Profile column;
  private final Consumer<String> notices;

  /** Empty for a column of small numbers, which needs no guess. */
  private final List<Value> sample;

  NumberDerivation(Profile column, Consumer<String> notices) {
    this.column = column;
    this.notices = notices;
    this.sample =
        column.hasOnlySmallNumbers() ? List.of() : column.distinct(_ -> true, SAMPLE_VALUES);
  }

  /**
   * The number of distinct values, if all numbers are text of digits, and one is long or starts
   * with 0. Else 0.
   */
  int codes() {
    boolean codes =
        column.declaredUnit().isEmpty()
            && sample.stream().anyMatch(value -> matches(CODE, value))
            && sample.stream().filter(Profile::isNumber).allMatch(value -> matches(DIGITS, value));
    return codes ? sample.size() : 0;
  }

  private static boolean matches(Pattern pattern, Value value) {
    return value instanceof Value.Text(_, String text) && pattern.matcher(text).matches();
  }

  /** The unit that accepts the most values, with the declared one first. */
  Unit unit() {
    return column
        .declaredUnit()
        .filter(unit -> sample.stream().anyMatch(unit::accepts))
        .orElseGet(
            () ->
                Collections.max(
                    List.of(Unit.NUMBER, Unit.DAYS_SINCE_1970, Unit.SECONDS_SINCE_MIDNIGHT),
                    Comparator.comparingDouble(this::share)));
  }

  /** The share of the distinct values that a unit accepts. */
  double share(Unit unit) {
    return sample.stream().mapToInt(value -> unit.accepts(value) ? 1 : 0).average().orElse(1);
  }

  /**
   * Empty if the column has lists or categories.
   *
   * @param requested whether the COLUMN clause asks for a number
   * @param shifted whether the number may be counted from another origin than 0
   */
  Optional<Feature> feature(boolean requested, boolean shifted) {
    Unit unit = unit();
    double share = share(unit);
    // SQLite gives an expression the type of its first value, which may be a number among text.
    boolean declared =
        requested
            || (column.declaredUnit().equals(Optional.of(unit))
                && (unit != Unit.NUMBER || share >= 0.5));
    if (declared ? share == 0 : share < TEXT_SHARE_MIN) {
      return Optional.empty();
    }
    List<Value> odd =
        column.hasOnlyNumbers()
            ? List.of()
            : column.distinct(value -> !unit.accepts(value), ODD_VALUES_MAX);
    if (!odd.isEmpty()) {
      if (column.hasNumberLists()) {
        return Optional.empty();
      }
      notices.accept(
          "Column \"%s\" has values that are not %s, and count as missing: %s. Replace them in the SELECT, or use COLUMN INDICATOR(%1$s) for categories."
              .formatted(
                  column.name(),
                  unit.input,
                  ColumnNames.list(odd.stream().map(Cells::quote).toList())));
    }
    long origin = (shifted && merged(unit, 0).isPresent()) ? origin(unit) : 0;
    merged(unit, origin)
        .ifPresent(
            pair ->
                notices.accept(
                    "Column \"%s\" has values that are the same 32-bit float, such as %s. If the difference matters, use COLUMN INDICATOR(%1$s), or compute a smaller number in the SELECT."
                        .formatted(column.name(), pair)));
    return Optional.of(
        (origin == 0 && odd.isEmpty())
            ? new Feature.Numeric(column.name(), unit)
            : new Feature.Adjusted(
                column.name(), unit, origin, odd.stream().map(Cells::key).sorted().toList()));
  }

  /** The value that is nearest to 0, so that no value loses precision. */
  private long origin(Unit unit) {
    DoubleSummaryStatistics range = column.range(unit);
    double nearest = Math.clamp(0.0, range.getMin(), range.getMax());
    if (range.getMax() - range.getMin() > Math.abs(nearest)) {
      // It would gain less than one bit.
      return 0;
    }
    // The spool has rounded smaller numbers already.
    return (unit == Unit.NUMBER && Math.abs(nearest) < Spool.LARGE) ? 0 : (long) nearest;
  }

  /** Two values that become the same float, if large integers do, or most of the values. */
  private Optional<String> merged(Unit unit, long origin) {
    Map<Float, Value> seen = new HashMap<>();
    int lost = 0;
    for (Value value : sample) {
      double number = unit.read(value);
      Value other =
          Double.isNaN(number) ? null : seen.putIfAbsent((float) (number - (double) origin), value);
      if (other != null && !Cells.key(other).equals(Cells.key(value))) {
        lost++;
        if (lost * 2 > sample.size()
            || (Math.abs(number) >= Spool.LARGE && number == Math.rint(number))) {
          return Optional.of(Cells.quote(other) + " and " + Cells.quote(value));
        }
      }
    }
    return Optional.empty();
  }
}
