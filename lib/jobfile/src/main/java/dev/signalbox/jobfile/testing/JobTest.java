package dev.signalbox.jobfile.testing;

import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.warning.Warning;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A user's test of jobs: a scenario and its expected results.
 *
 * @param job the job to run once; empty to run schedules over a time range
 * @param tick the run's scheduled time in epoch milliseconds, or -1
 * @param tickIsDate whether the tick was written as a date, and is its start in UTC
 * @param fromMs the start of the time range, or -1
 * @param toMs the end of the time range, inclusive
 * @param given the stubbed attempt results by task; other tasks succeed at once
 * @param cases the results that replace those for some windows or keys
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
    boolean tickIsDate,
    long fromMs,
    long toMs,
    Map<String, List<End>> given,
    List<Case> cases,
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

  /** Moves the run's scheduled time, and the updates that arrive at its start. */
  public JobTest withTick(long timeMs) {
    List<Update> moved =
        updates.stream().map(each -> each.atMs() == tick ? each.at(timeMs) : each).toList();
    return new JobTest(
        name, job, params, timeMs, false, fromMs, toMs, given, cases, setup, real, kind, taskState,
        moved, expected);
  }

  /** An update of a dataset, whose name may lack its namespace. The empty key stands for all. */
  public record Update(
      String dataset,
      long atMs,
      @Nullable DataWindow window,
      String key,
      Map<String, String> fields) {
    Update at(long timeMs) {
      return new Update(dataset, timeMs, window, key, fields);
    }
  }

  /** A task's results for some windows or keys. {@code text} is its entry in {@code given}. */
  public record Case(String text, String task, Selector selector, List<End> ends) {}

  /** The expected state of a dataset's window and key, which {@code text} names. */
  public record Part(String text, Selector selector, String state) {}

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

    /** Raises the warning in the outputs as a worker does, or each one of a list. */
    End withWarnings() {
      String given = values().getOrDefault(Warning.OUTPUT, "");
      Outcome warned = outcome;
      for (String text : JsonArray.items(given).orElse(List.of(given))) {
        warned = text.isEmpty() ? warned : warned.withWarning(Warning.ofOutput(text));
      }
      return new End(warned, afterMs);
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
   * @param windows the windows and keys of each job's runs, in order
   * @param datasets the number of updates that tasks make to each dataset
   * @param parts the states at the end of the test, by dataset
   * @param warnings the codes of all warnings; null if they are not checked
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
      Map<String, String> datasets,
      Map<String, List<Part>> parts,
      @Nullable List<String> warnings) {
    static final Expected NOTHING =
        new Expected(
            "", Map.of(), List.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), List.of(),
            Map.of(), Map.of(), Map.of(), Map.of(), null);
  }

  /** A query with its expected rows, as CSV. */
  public record Query(String datasource, String text, String rows) {}
}
