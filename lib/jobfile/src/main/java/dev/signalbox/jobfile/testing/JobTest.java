package dev.signalbox.jobfile.testing;

import dev.signalbox.core.dataset.DataWindow;
import dev.signalbox.core.run.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A user's test of jobs: a scenario and its expected results.
 *
 * @param job the job to run once; empty to run schedules over a time range
 * @param tick the run's scheduled time in epoch milliseconds, or -1
 * @param fromMs the start of the time range, or -1
 * @param toMs the end of the time range, inclusive
 * @param given the stubbed attempt results by task; other tasks succeed at once
 * @param setup the variables, and what real tasks need
 * @param real whether tasks really run
 * @param kind the value of {@code run.kind}; empty for a manual run
 * @param taskState the state before the run, by task
 * @param updates external dataset updates, in time order
 */
public record JobTest(
    String name,
    String job,
    Map<String, String> params,
    long tick,
    long fromMs,
    long toMs,
    Map<String, List<End>> given,
    TestSetup setup,
    boolean real,
    String kind,
    Map<String, Map<String, String>> taskState,
    List<Update> updates,
    Expected expected) {
  /** The simulated start time of a run if the test sets no scheduled time ({@code tick}). */
  static final long START_MS_DEFAULT = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /** The simulated start time for a test that runs one job once. */
  public long runStartMs() {
    return tick < 0 ? START_MS_DEFAULT : tick;
  }

  /** An update of a dataset, whose name may lack its namespace. */
  public record Update(
      String dataset, long atMs, @Nullable DataWindow window, Map<String, String> fields) {}

  /**
   * A stubbed attempt's outcome and duration. For an approval task, success means approved, and the
   * outputs are the approver's inputs.
   */
  public record End(Outcome outcome, long afterMs) {
    /** The attempt lasts until it is stopped. */
    public static final End NEVER = new End(Outcome.exited(1), Long.MAX_VALUE);

    static final Outcome LOST = Outcome.lost("simulated by the test");

    public Map<String, String> values() {
      return outcome.values().texts();
    }
  }

  /**
   * The expected results. Empty fields are not checked.
   *
   * @param state the run's state, such as {@code FAILED}
   * @param tasks the task states by name
   * @param order tasks that must start in this relative order
   * @param runs the number of runs, by job
   * @param times the scheduled times, by job
   * @param assets the contents of the run's files, by path
   * @param values the task outputs, by task
   * @param alerts the number of alerts for each event, by channel
   * @param sql the results of queries after the run, as CSV
   * @param taskState the state after the run, by task
   * @param windows the windows of each job's runs, in order
   * @param datasets the number of updates that tasks make to each dataset
   */
  public record Expected(
      String state,
      Map<String, String> tasks,
      List<String> order,
      Map<String, String> runs,
      Map<String, List<String>> times,
      Map<String, String> assets,
      Map<String, Map<String, String>> values,
      Map<String, Map<String, String>> alerts,
      List<Query> sql,
      Map<String, Map<String, String>> taskState,
      Map<String, List<String>> windows,
      Map<String, String> datasets) {
    static final Expected NOTHING =
        new Expected(
            "", Map.of(), List.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), List.of(),
            Map.of(), Map.of(), Map.of());
  }

  /** A query with its expected rows, as CSV. */
  public record Query(String datasource, String text, String rows) {}
}
