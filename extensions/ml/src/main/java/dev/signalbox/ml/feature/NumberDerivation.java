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
  /** The number of distinct values sampled to infer a column's type. */
  private static final int SAMPLE_VALUES = 10_000;

  /** The most missing-value markers, such as n/a, that a model stores. Others are errors. */
  private static final int ODD_VALUES_MAX = 100;

  /** A text column counts as numeric if at least this share of its distinct values parses. */
  private static final double TEXT_SHARE_MIN = 0.9;

  private static final Pattern DIGITS = Pattern.compile("\\s*+\\d++\\s*+");
  private static final Pattern CODE = Pattern.compile("\\s*+(0\\d++|\\d{8,}+)\\s*+");

  private final Profile column;
  private final Consumer<String> notices;

  /** Some distinct values. Empty for a column of small numbers, which needs no inference. */
  private final List<Value> sample;

  NumberDerivation(Profile column, Consumer<String> notices) {
    this.column = column;
    this.notices = notices;
    this.sample =
        column.hasOnlySmallNumbers() ? List.of() : column.distinct(_ -> true, SAMPLE_VALUES);
  }

  /** The number of distinct values if they look like codes, such as 00123; otherwise 0. */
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

  /** The kind of quantity: the declared one if any value fits, or else the one that fits most. */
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

  /** The fraction of the sampled values that can be read as this kind of quantity. */
  double share(Unit unit) {
    return sample.stream().mapToInt(value -> unit.accepts(value) ? 1 : 0).average().orElse(1);
  }

  /**
   * The column as a numeric feature; empty if it has lists or categories.
   *
   * @param requested whether the COLUMN clause asks for a number
   * @param shifted whether an offset may be subtracted, to keep precision
   */
  Optional<Feature> feature(boolean requested, boolean shifted) {
    Unit unit = unit();
    double share = share(unit);
    // Trust a declared numeric type only if at least half of the sampled values are numbers. SQLite
    // gives an expression the type of its first value, even if the others are text.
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

  /** The offset to subtract before rounding: the value nearest to 0, so none loses precision. */
  private long origin(Unit unit) {
    DoubleSummaryStatistics range = column.range(unit);
    double nearest = Math.clamp(0.0, range.getMin(), range.getMax());
    if (range.getMax() - range.getMin() > Math.abs(nearest)) {
      // Shifting would gain less than one bit of precision.
      return 0;
    }
    // Numbers below Spool.LARGE were already rounded to floats, so shifting gains nothing.
    return (unit == Unit.NUMBER && Math.abs(nearest) < Spool.LARGE) ? 0 : (long) nearest;
  }

  /** Two values that round to one float, if that affects large integers or most values. */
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
