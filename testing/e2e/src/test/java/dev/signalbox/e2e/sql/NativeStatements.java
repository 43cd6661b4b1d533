package dev.signalbox.e2e.sql;

/** A SQL program that loads the XGBoost and OR-Tools native libraries, to test packaging. */
public final class NativeStatements {
  /** One line with only single quotes, so that it can be embedded in a shell command or YAML. */
  public static final String PROGRAM =
      "select 1 as x, 2.5 as y TO TRAIN xgboost.gbtree LABEL y INTO trees;"
          + " select 1 as item, 43000 as most TO MAXIMIZE SUM(amount) CONSTRAINT amount <= most"
          + " WITH variables = 'amount(item)', var_type = 'NonNegativeIntegers' INTO best;"
          + " select amount from best;";

  /** The last value that {@link #PROGRAM} returns. */
  public static final String RESULT = "43000";

  private NativeStatements() {}
}
