package dev.signalbox.tabular;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds up the columns of a file, to find a row that is the sum of others. */
final class Sums {
  static final Pattern LABEL =
      Pattern.compile(
          "(?i)\\b((sub)?totals?|totale|totaal|sum|summe|gesamt\\w*|average|mean|count|rows|records|trailer)\\b");

  /** People edit smaller files, and adding up slows a load. */
  private static final int ROWS_MAX = 100_000;

  private static final int MISSES_MAX = 100;

  /**
   * How a line compares with the rows. Small numbers often add up by chance, as 1, 2 and 3 do.
   *
   * @param terms how many numbers the line's best field is the sum of; 0 if it has no sum
   * @param precise whether that sum has three significant digits
   * @param contradicted whether another of its numbers is no sum
   * @param gap whether it lacks a field that all the rows have
   */
  record Match(int terms, boolean precise, boolean contradicted, boolean gap) {}

  /** Each field has two readings, with a decimal point and with a comma. */
  private final double[] sums;

  private final int[] terms;
  private final int[] misses;
  private final boolean[] hadBlank;
  private long rows;
  private @Nullable Line first;
  private @Nullable Line last;
  private @Nullable Line found;

  Sums(Header header) {
    hadBlank = new boolean[header.first() + header.names().size()];
    sums = new double[2 * hadBlank.length];
    terms = new int[sums.length];
    misses = new int[sums.length];
  }

  /** Text counts as 0. A reading that mostly fails, as it does for dates, is given up. */
  private double[] numbers(Line line) {
    double[] numbers = new double[sums.length];
    for (int at = 0; at < sums.length; at++) {
      if (misses[at] <= MISSES_MAX + terms[at] && !line.stripped(at / 2).isEmpty()) {
        numbers[at] = number(line, at);
        misses[at] +=
            (numbers[at] == 0 && line.stripped(at / 2).chars().anyMatch(c -> c > '0')) ? 1 : 0;
      }
    }
    return numbers;
  }

  static double number(Line line, int reading) {
    String text = line.stripped(reading / 2);
    char decimal = reading % 2 == 0 ? '.' : ',';
    boolean plain = NumberText.simpleSeparator(text, decimal) >= 0;
    String digits = NumberText.read(plain ? text : NumberText.withoutDecoration(text), decimal);
    return digits == null ? 0 : Double.parseDouble(digits);
  }

  void add(Line line) {
    add(line, numbers(line), 1);
  }

  private void add(Line line, double[] numbers, int sign) {
    for (int at = 0; at < sums.length; at++) {
      sums[at] += sign * numbers[at];
      terms[at] += numbers[at] == 0 ? 0 : sign;
      hadBlank[at / 2] |= line.stripped(at / 2).isEmpty();
    }
  }

  /** Compares the line's fields from this position on. */
  Match match(Line line, int from) {
    return match(line, numbers(line), from);
  }

  private Match match(Line line, double[] numbers, int from) {
    int most = 0;
    boolean precise = false;
    boolean contradicted = false;
    boolean gap = false;
    for (int field = from; field < hadBlank.length; field++) {
      int at = 2 * field + (isSum(numbers, 2 * field) ? 0 : 1);
      if (isSum(numbers, at)) {
        most = Math.max(most, terms[at]);
        precise |= BigDecimal.valueOf(numbers[at]).stripTrailingZeros().precision() >= 3;
      } else {
        contradicted |= numbers[at - 1] != 0 || numbers[at] != 0;
      }
      gap |= !hadBlank[field] && line.stripped(field).isEmpty();
    }
    return new Match(most, precise, contradicted, gap);
  }

  private boolean isSum(double[] numbers, int at) {
    return numbers[at] != 0 && Math.abs(sums[at] - numbers[at]) < 1e-9 * Math.abs(sums[at]);
  }

  /** Takes the next row that is loaded. The first subtotal is the sum of all rows above it. */
  void check(Line row) {
    if (found == null && row.hasSumFormula()) {
      found = row;
    } else if (found == null && row.width() > 0 && ++rows <= ROWS_MAX) {
      double[] numbers = numbers(row);
      found = sumsOthers(row, match(row, numbers, 0), false) ? row : null;
      add(row, numbers, 1);
      first = first == null ? row : first;
      last = row;
    }
  }

  /** Call this after the last row. */
  Optional<Line> sumRow() {
    for (Line row : Stream.of(first, last).flatMap(Stream::ofNullable).toList()) {
      if (found == null && rows <= ROWS_MAX) {
        double[] numbers = numbers(row);
        add(row, numbers, -1);
        found = sumsOthers(row, match(row, numbers, 0), true) ? row : null;
        add(row, numbers, 1);
      }
    }
    return Optional.ofNullable(found);
  }

  /** Without a label, a sum needs two signs. Between other rows, one must be a gap. */
  private static boolean sumsOthers(Line row, Match match, boolean atEdge) {
    int signs = (match.terms > 2 ? 1 : 0) + (match.precise ? 1 : 0) + (match.gap ? 1 : 0);
    return (match.terms > 1 && signs > 1 && !match.contradicted && (atEdge || match.gap))
        || (match.terms > 0
            && (match.terms > 1 || match.gap)
            && LABEL.matcher(Footer.firstText(row)).find());
  }
}
