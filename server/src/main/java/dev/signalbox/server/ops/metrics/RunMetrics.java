package dev.signalbox.server.ops.metrics;

import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.state.State;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.platform.runtime.DurationHistogram;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

/**
 * Counts what happens to runs while this server is the leader. A server leads only after it has
 * replayed the log, so no event counts twice, and the sum over all servers is the cluster's total.
 */
public final class RunMetrics {
  private static final double[] WAIT_SECONDS = {
    0.005, 0.025, 0.1, 0.25, 1, 2.5, 10, 30, 60, 300, 900, 3_600, 14_400
  };
  private static final double[] RUN_SECONDS = {
    0.1, 1, 5, 15, 60, 300, 900, 1_800, 3_600, 7_200, 14_400, 43_200, 86_400
  };

  private final Map<String, Long> warned = new ConcurrentSkipListMap<>(Map.of(Warning.CUSTOM, 0L));
  private final AtomicLongArray submitted = new AtomicLongArray(Cause.values().length);
  private final AtomicLongArray runs = new AtomicLongArray(RunState.values().length);
  private final AtomicLongArray attempts = new AtomicLongArray(AttemptState.values().length);
  private final DurationHistogram[] durations =
      Stream.of(RunState.values())
          .map(_ -> new DurationHistogram(RUN_SECONDS))
          .toArray(DurationHistogram[]::new);
  private final DurationHistogram runStarts = new DurationHistogram(WAIT_SECONDS);
  private final DurationHistogram attemptStarts = new DurationHistogram(WAIT_SECONDS);
  private final DurationHistogram scheduleLags = new DurationHistogram(WAIT_SECONDS);

  private final UsageMetrics usage = new UsageMetrics();

  /** Called with the state's lock held, right after the command was applied. */
  public void applied(State state, Decision.Accepted decision) {
    for (Event event : decision.events()) {
      if (event instanceof Event.OfRun(RunEvent ofRun)) {
        record(state, ofRun);
      }
    }
    for (Run run : decision.ended()) {
      runs.incrementAndGet(run.state().ordinal());
      usage.runEnded(run);
      RunMetadata.warnings(run).stream()
          .map(warning -> warning.isCustom() ? Warning.CUSTOM : warning.code())
          .distinct()
          .forEach(code -> warned.merge(code, 1L, Long::sum));
      if (run.startedMs() > 0) {
        durations[run.state().ordinal()].recordMs(run.endedMs() - run.startedMs());
      }
    }
  }

  private void record(State state, RunEvent event) {
    if (event instanceof RunEvent.RunSubmitted(Run run)) {
      submitted.incrementAndGet(run.submission().cause().ordinal());
      if (run.submission().cause() == Cause.SCHEDULE) {
        long jitterMs = state.plans().get(run.spec().name()).map(Plan::delayMs).orElse(0L);
        run.submission()
            .tickMs()
            .ifPresent(tickMs -> scheduleLags.recordMs(run.createdMs() - tickMs - jitterMs));
      }
    } else if (event instanceof RunEvent.RunStarted started) {
      state
          .run(event.run())
          .ifPresent(run -> runStarts.recordMs(started.timeMs() - run.createdMs()));
    } else if (event instanceof RunEvent.AttemptStarted started) {
      state
          .run(event.run())
          .flatMap(run -> run.task(started.task()).live())
          .ifPresent(attempt -> attemptStarts.recordMs(started.timeMs() - attempt.assignedMs()));
    } else if (event instanceof RunEvent.AttemptEnded ended) {
      attempts.incrementAndGet(ended.outcome().state().ordinal());
      usage.attemptEnded(ended.outcome().usage());
    }
  }

  public void collect(Scrape scrape, JobRegistry jobs) {
    usage.collect(scrape, jobs);
    var causes = scrape.counters("signalbox_runs_submitted_total", "Runs that were created.");
    for (Cause cause : EnumSet.complementOf(EnumSet.of(Cause.EMPTY_POLL))) {
      causes.add(submitted.get(cause.ordinal()), "cause", label(cause));
    }
    var ended = scrape.counters("signalbox_runs_ended_total", "Runs that have ended.");
    var times =
        scrape.histograms("signalbox_run_duration_seconds", "From a run's start to its end.");
    for (RunState state : RunState.values()) {
      if (state.terminal()) {
        ended.add(runs.get(state.ordinal()), "state", label(state));
        times.add(durations[state.ordinal()], "state", label(state));
      }
    }
    var warnings =
        scrape.counters("signalbox_runs_warned_total", "Runs that have ended with a warning.");
    warned.forEach((code, count) -> warnings.add(count, "code", code));
    var tries = scrape.counters("signalbox_attempts_ended_total", "Attempts that have ended.");
    for (AttemptState state : AttemptState.values()) {
      if (state.terminal()) {
        tries.add(attempts.get(state.ordinal()), "state", label(state));
      }
    }
    scrape
        .histograms("signalbox_run_start_latency_seconds", "From a run's submission to its start.")
        .add(runStarts);
    scrape
        .histograms(
            "signalbox_attempt_start_latency_seconds",
            "From an attempt's assignment until its worker reports that it runs.")
        .add(attemptStarts);
    scrape
        .histograms(
            "signalbox_schedule_lag_seconds", "From a scheduled time to its run's creation.")
        .add(scheduleLags);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
