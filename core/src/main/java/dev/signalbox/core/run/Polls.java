package dev.signalbox.core.run;

import dev.signalbox.core.job.TaskOption;
import java.util.stream.IntStream;

/** Recognizes empty polls: scheduled runs that only looked for events to send and found none. */
public final class Polls {
  /** The output in which a task records how many runs its events have started. Absent for none. */
  public static final String STARTED_OUTPUT = "runs_started";

  private Polls() {}

  /** The cause under which lists show the run. */
  public static Cause listedCause(Run run) {
    boolean empty =
        run.submission().cause() == Cause.SCHEDULE
            && run.state() == RunState.SUCCEEDED
            && RunMetadata.warnings(run).isEmpty()
            && IntStream.range(0, run.tasks().size()).anyMatch(task -> sends(run, task))
            && IntStream.range(0, run.tasks().size()).allMatch(task -> hasDoneNothing(run, task));
    return empty ? Cause.EMPTY_POLL : run.submission().cause();
  }

  private static boolean sends(Run run, int task) {
    return !run.taskSpec(task).get(TaskOption.SENDS).isEmpty();
  }

  private static boolean hasDoneNothing(Run run, int task) {
    return run.task(task).attempts().stream()
        .allMatch(
            attempt ->
                sends(run, task)
                    && attempt.state() == AttemptState.SUCCEEDED
                    && !attempt.values().has(STARTED_OUTPUT));
  }
}
