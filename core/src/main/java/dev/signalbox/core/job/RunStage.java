package dev.signalbox.core.job;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a SQL program that one task runs. A program with {@code TO RUN} statements, which run
 * containers, becomes a chain of tasks. Each SQL task gets the whole text, and its stage in an
 * environment variable.
 *
 * @param runs the number of TO RUN statements before this stage
 */
public record RunStage(Kind kind, int runs) {
  public static final String VARIABLE = "SIGNALBOX_TO_RUN_STAGE";

  /** The SQL program's working directory, for a generated task that runs in a private one. */
  public static final String WORKDIR_VARIABLE = "SIGNALBOX_TO_RUN_WORKDIR";

  /**
   * The environment variable that lists, comma-separated, the earlier tasks generated from the same
   * SQL program. The last generated task republishes their outputs as its own.
   */
  public static final String EARLIER_VARIABLE = "SIGNALBOX_TO_RUN_EARLIER";

  /** Names the SQL task whose data source the worker passes to a TO RUN container. */
  public static final String SOURCE_TASK_VARIABLE = "SIGNALBOX_TO_RUN_SOURCE_TASK";

  /** Names the container's input file, which has the rows that the statement selected. */
  public static final String INPUT_VARIABLE = "SIGNALBOX_TO_RUN_INPUT";

  /** The container's output files, comma-separated: one for each table after INTO. */
  public static final String OUTPUT_VARIABLE = "SIGNALBOX_TO_RUN_OUTPUT";

  public static final String IMAGE_VARIABLE = "SQLFLOW_TO_RUN_IMAGE";

  /** A placeholder for the image's own command, because a task's command cannot be empty. */
  public static final Action IMAGE_COMMAND = new Action.Command(List.of("(the image's command)"));

  public enum Kind {
    /** Runs the SQL statements up to the next {@code TO RUN} statement, which runs a container. */
    SQL,
    /** Writes the rows that the next TO RUN statement selects to the container's input file. */
    EXPORT,
    /** Loads the container's output files into the tables that {@code TO RUN ... INTO} names. */
    IMPORT;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The value of {@link #VARIABLE}. */
  public String text() {
    return kind.word() + " " + runs;
  }

  public static Optional<RunStage> in(Map<String, String> env) {
    String text = env.getOrDefault(VARIABLE, "");
    if (text.isEmpty() || !text.matches("(sql|export|import) [0-9]{1,4}")) {
      return Optional.empty();
    }
    String[] words = text.toUpperCase(Locale.ROOT).split(" ", -1);
    return Optional.of(new RunStage(Kind.valueOf(words[0]), Integer.parseInt(words[1])));
  }

  /** Whether the task was generated from a SQL program with TO RUN statements. */
  public static boolean isInChain(TaskSpec task) {
    return task.env().containsKey(VARIABLE) || task.env().containsKey(IMAGE_VARIABLE);
  }
}
