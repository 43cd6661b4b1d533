package dev.signalbox.sql.extended;

/** Makes the checks of a parsed statement that need no database. */
public final class Checker {
  private Checker() {}

  /**
   * Checks a statement. Each verb adds its own checks here.
   *
   * @throws ExtendedException at the first problem
   */
  public static void check(ExtendedStatement statement) {
    Attributes attributes = Attributes.of(statement);
    if (statement instanceof ExtendedStatement.Train train
        && Estimator.of(train.estimator()).isXgboost()) {
      TreeAttributes.check(attributes);
    }
  }
}
