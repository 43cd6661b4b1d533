package dev.signalbox.sql.extended;

import static java.lang.Double.NEGATIVE_INFINITY;
import static java.lang.Double.POSITIVE_INFINITY;

import java.util.Arrays;

/**
 * The domain of an optimization statement's variable, as set by {@code var_type}. Solvers support
 * only inclusive bounds, so the positive reals include 0.
 */
public enum VariableType {
  BINARY("Binary", 0, 1),
  INTEGERS("Integers", NEGATIVE_INFINITY, POSITIVE_INFINITY),
  NON_NEGATIVE_INTEGERS("NonNegativeIntegers", 0, POSITIVE_INFINITY),
  POSITIVE_INTEGERS("PositiveIntegers", 1, POSITIVE_INFINITY),
  NON_POSITIVE_INTEGERS("NonPositiveIntegers", NEGATIVE_INFINITY, 0),
  NEGATIVE_INTEGERS("NegativeIntegers", NEGATIVE_INFINITY, -1),
  REALS("Reals", NEGATIVE_INFINITY, POSITIVE_INFINITY),
  NON_NEGATIVE_REALS("NonNegativeReals", 0, POSITIVE_INFINITY),
  POSITIVE_REALS("PositiveReals", 0, POSITIVE_INFINITY),
  NON_POSITIVE_REALS("NonPositiveReals", NEGATIVE_INFINITY, 0),
  NEGATIVE_REALS("NegativeReals", NEGATIVE_INFINITY, 0);

  private final String label;
  private final double lower;
  private final double upper;

  VariableType(String label, double lower, double upper) {
    this.label = label;
    this.lower = lower;
    this.upper = upper;
  }

  /** The name used in SQL statements. */
  public String label() {
    return label;
  }

  public double lower() {
    return lower;
  }

  public double upper() {
    return upper;
  }

  public boolean isInteger() {
    return !label.endsWith("Reals");
  }

  static VariableType of(String label) {
    return Arrays.stream(values())
        .filter(type -> type.label.equals(label))
        .findFirst()
        .orElseThrow();
  }
}
