package dev.signalbox.core.job;

/** Selects the statements that one step of a SQL program runs in a workflow. */
public final class SqlSteps {
  /** The environment variable with the number of the first SQL statement to run, if it is not 1. */
  public static final String FROM_VARIABLE = "SIGNALBOX_SQL_FROM";

  /** Like {@link #FROM_VARIABLE} for the last statement, if it is not the program's last. */
  public static final String TO_VARIABLE = "SIGNALBOX_SQL_TO";

  /** The output in which an unfinished attempt names the first statement that is still to run. */
  public static final String RESUME_VALUE = "resume_at";

  private SqlSteps() {}
}
