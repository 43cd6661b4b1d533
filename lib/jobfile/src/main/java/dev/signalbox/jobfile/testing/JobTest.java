package dev.signalbox.jobfile.testing;

import dev.signalbox.core.dataset.DataWindow;
import dev.signalbox.core.run.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What somebody expects of jobs when certain things happen to them.
 *
 * @param name for people
 * @param job that is run once; empty if schedules are to run between two times
 * @param params of the run
 * @param tick the run's time, as a schedule would give it, milliseconds since 1970; or -1
 * @param fromMs from when schedules run, or -1
 * @param toMs until when, included
 * @param given how attempts end, by task; what is not there succeeds at once
 * @param setup the variables, and what real tasks need
 * @param real whether tasks really run
 * @param kind the value of {@code run.kind}; empty for a manual run
 * @param taskState the state before the run, by task
 * @param updates dataset updates from outside, in the order of their times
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
  /** When a run without a {@code tick} starts. */
  static final long START_MS_DEFAULT = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /** When the run of a test with {@code run} starts in simulated time. */
  public long runStartMs() {
    return tick < 0 ? START_MS_DEFAULT : tick;
  }

  /** An update of a dataset, whose name may lack its namespace. */
  public record Update(
      String dataset, long atMs, @Nullable DataWindow window, Map<String, String> fields) {}

  /**
   * How an attempt ends, and when. For an approval, success approves with the outputs as inputs.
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
   * What is expected; what is empty is not looked at.
   *
   * @param state of the run, as in {@code FAILED}
   * @param tasks their states by name
   * @param order tasks that begin one after another, others perhaps in between
   * @param runs how many runs each job has
   * @param times when they are due, by job
   * @param assets the texts of the run's files, by their paths
   * @param values what tasks hand on, by task
   * @param alerts how often each event is told, by channel
   * @param sql the results of queries after the run, as CSV
   * @param taskState the state after the run, by task
   * @param windows those of each job's runs, in order
   * @param datasets how many updates tasks make of each dataset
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
