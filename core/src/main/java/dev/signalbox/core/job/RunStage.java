package dev.signalbox.core.job;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The part of a SQL program that one task runs. A program with {@code TO RUN} statements, which run
 * containers, becomes a chain of tasks. Each SQL task gets the whole text, and its stage in an
 * environment variable.
 * @param runs the number of TO RUN statements before this stage
 */
public record RunStage(Kind kind, int runs) {
  public static final String VARIABLE = "SIGNALBOX_TO_RUN_STAGE";

  /** The SQL program's working directory, for a task that itself runs in a private directory. */
  public static final String WORKDIR_VARIABLE = "SIGNALBOX_TO_RUN_WORKDIR";

  /** Lists, comma-separated, the earlier tasks whose outputs the chain's last task republishes. */
  public static final String EARLIER_VARIABLE = "SIGNALBOX_TO_RUN_EARLIER";

  /** Names the SQL task whose data source the worker passes to the container. */
  public static final String SOURCE_TASK_VARIABLE = "SIGNALBOX_TO_RUN_SOURCE_TASK";

  /** The file with the selected rows. */
  public static final String INPUT_VARIABLE = "SIGNALBOX_TO_RUN_INPUT";

  /** The files for the INTO tables, separated by commas. */
  public static final String OUTPUT_VARIABLE = "SIGNALBOX_TO_RUN_OUTPUT";

  public static final String IMAGE_VARIABLE = "SQLFLOW_TO_RUN_IMAGE";

  /** A placeholder for the image's own command, because a task's command cannot be empty. */
  public static final Action IMAGE_COMMAND = new Action.Command(List.of("(the image's command)"));

  public enum Kind {
    /** Runs the statements up to the next TO RUN. */
    SQL,
    /** Writes the rows of the next TO RUN to a file. */
    EXPORT,
    /** Loads the INTO tables of the TO RUN statement from files. */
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
