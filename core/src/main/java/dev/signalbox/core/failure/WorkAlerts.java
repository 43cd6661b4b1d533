package dev.signalbox.core.failure;

import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.AlertsChanged;
import dev.signalbox.core.alert.Failing;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.alert.Streaks;
import dev.signalbox.core.alert.Unresolved;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.warning.Warning;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the changes of a registered job's unresolved failures. Runs with the same key and
 * parameters form a series, which alerts at once and then at most every twelve hours.
 */
public final class WorkAlerts {
  private static final int WORK_CHARS_MAX = 200;
  private static final int NAMED_RUNS_MAX = 5;
  private static final int REMINDERS_PER_ENTRY_MAX = 1_000;

  /** Starts the group of a warning's series. No group of failures has it. */
  private static final String WARNING = "!";

  /** A code is new again once a run succeeds without it, this long after it last occurred. */
  private static final long WARNING_KNOWN_MS = 7 * DataWindow.DAY_MS;

  private static final int CODES_MAX = 100;

  private final Step<? extends FailureView> step;
  private final FailureView state;
  private final String job;

  /** Use it after the failures have changed. */
  public WorkAlerts(Step<? extends FailureView> step, String job) {
    this.step = step;
    this.state = step.state();
    this.job = job;
  }

  /** The group of the series to which the run belongs. */
  public static String series(Run run, Work work) {
    Work.Purpose purpose = work.purpose();
    String group = Alerts.group(run);
    return (group.startsWith(Alerts.BACKFILL) || (purpose.key() == 0 && purpose.params() == 0))
        ? group
        : group + "/" + Long.toHexString(31 * purpose.key() + purpose.params());
  }

  /** {@code isNew} is false if the same work has failed before. */
  public void failed(Run run, Failure failure, boolean isNew) {
    Failing before = streaks().get(job, failure.series());
    long clockMs = state.clockMs();
    if (before == null) {
      store(
          streaks()
              .with(
                  new Failing(
                      job, failure.series(), clockMs, 1, clockMs, "", failure.run(), 0, 0)));
      send(
          Alerts.incident(AlertEvent.FAILURE, run, run.message())
              .with(describe(run), unresolved()));
      return;
    }
    // Whoever has retried a run may not be watching it.
    long leftMs =
        run.submission().cause() == Cause.RETRY
            ? 0
            : Math.min(0, before.toldMs() - clockMs) + Failing.REMINDER_INTERVAL_MS;
    int untold = before.untold() + (isNew ? 1 : 0);
    var now =
        new Failing(
            job,
            before.group(),
            before.sinceMs(),
            before.runs() + 1,
            before.toldMs(),
            "",
            failure.run(),
            untold,
            state.timeMs() + Math.max(0, leftMs));
    store(streaks().with(leftMs > 0 ? now : now.told(clockMs)));
    if (leftMs <= 0) {
      String detail = run.message() + " (" + history(now) + ")";
      send(Alerts.incident(AlertEvent.FAILURE, run, detail).with(describe(run), unresolved()));
    }
  }

  private static String history(Failing streak) {
    return "failed %d times since %s"
        .formatted(streak.runs(), Instant.ofEpochMilli(streak.sinceMs()));
  }

  /** The run's window, key, and file or other parameters. */
  private static String describe(Run run) {
    Map<String, String> given = run.submission().params();
    Map<String, String> own = Work.ownParams(run.submission());
    Stream<String> params =
        own.containsKey("file")
            ? Stream.of("file " + own.get("file"))
            : own.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue());
    Stream<String> time =
        DataWindow.ofRun(given)
            .map(window -> "window " + window)
            .or(() -> run.submission().values().text("tick").map(tick -> "time " + tick))
            .stream();
    Stream<String> key =
        Stream.of(RunMetadata.of(run).inputs().key())
            .filter(text -> !text.isEmpty())
            .map(text -> "key " + text);
    return Bounds.cut(
        String.join(", ", Stream.of(time, key, params).flatMap(each -> each).toList()),
        WORK_CHARS_MAX);
  }

  /** A run that began before a series' first failure does not show that the job works again. */
  public void succeeded(Run run, String series, List<Failure> resolved) {
    Stream<Failing> own =
        state.failures().count(job) == 0
            ? failureStreaks()
            : Stream.ofNullable(streaks().get(job, series))
                .filter(_ -> run.submission().cause() != Cause.BACKFILL);
    List<Failing> ended =
        own.filter(
                each ->
                    run.submission().origin().countsForJob() && run.createdMs() >= each.sinceMs())
            .toList();
    Incident success = Alerts.incident(AlertEvent.SUCCESS, run, "");
    Incident recovery = recovery(ended, resolved, run.id().value(), "");
    send(
        recovery == null
            ? List.of(success)
            : List.of(recovery.with(describe(run), unresolved()), success));
  }

  /** The failure has ended without a run of its own. {@code how} follows the run's id. */
  public void resolved(Failure failure, String how) {
    Incident recovery =
        recovery(List.of(), List.of(failure), failure.run(), failure.work().id() + " " + how);
    if (recovery != null) {
      send(recovery.with("", unresolved()));
    }
  }

  /** Ends these series, and those whose last failure is resolved. Null if there is no news. */
  private @Nullable Incident recovery(
      List<Failing> working, List<Failure> resolved, long run, String how) {
    boolean clear = state.failures().count(job) == 0 && !resolved.isEmpty();
    List<Failing> ended = new ArrayList<>(working);
    (clear ? failureStreaks() : resolved.stream().flatMap(this::endedBy)).forEach(ended::add);
    if (ended.isEmpty() && resolved.isEmpty()) {
      return null;
    }
    store(streaks().without(ended));
    if (ended.isEmpty()
        && !(clear && resolved.stream().anyMatch(each -> each.work().state() == RunState.FAILED))) {
      return null;
    }
    String detail =
        !how.isEmpty()
            ? how
            : ended.isEmpty()
                ? resolved.getLast().work().id() + " is repaired"
                : "after %d failed since %s"
                    .formatted(
                        ended.getFirst().runs(), Instant.ofEpochMilli(ended.getFirst().sinceMs()));
    return new Incident(AlertEvent.RECOVERY, job, run, state.clockMs(), detail);
  }

  private Stream<Failing> endedBy(Failure failure) {
    return Stream.ofNullable(streaks().get(job, failure.series()))
        .filter(streak -> streak.lastRun() == failure.run());
  }

  /** The job's own series stays, so that its next success is still reported. */
  public void forgotten(Failure failure) {
    store(streaks().without(endedBy(failure).filter(each -> !each.group().isEmpty()).toList()));
  }

  /** Reports a backfill's further failures without waiting for the reminder. */
  public void backfillEnded(long backfill) {
    Failing streak = streaks().get(job, Alerts.BACKFILL + backfill);
    if (streak != null && streak.untold() > 0) {
      remind(streak);
    }
  }

  /** Counts the failures that no alert has named for twelve hours. */
  public static void remind(Step<? extends FailureView> step) {
    for (int count = 0; count < REMINDERS_PER_ENTRY_MAX; count++) {
      Failing due = step.state().alerts().streaks().firstUntold().orElse(null);
      if (due == null || due.dueMs() > step.state().timeMs()) {
        return;
      }
      new WorkAlerts(step, due.job()).remind(due);
    }
  }

  private void remind(Failing streak) {
    store(streaks().with(streak.told(state.clockMs())));
    if (state.failures().count(job) > 0) {
      String detail =
          "%d more since the last alert (%s)".formatted(streak.untold(), history(streak));
      send(
          new Incident(AlertEvent.FAILURE, job, streak.lastRun(), state.clockMs(), detail)
              .with("", unresolved()));
    }
  }

  /** Reports the codes that are new for the job. For an unregistered job, all are. */
  public void warned(Run run) {
    boolean registered =
        run.submission().origin().version() > 0 && state.jobs().get(job).isPresent();
    long clockMs = state.clockMs();
    List<Warning> warnings = RunMetadata.warnings(run);
    for (String code : warnings.stream().map(Warning::code).distinct().toList()) {
      Warning first =
          warnings.stream().filter(each -> each.code().equals(code)).findFirst().orElseThrow();
      Incident incident = Alerts.incident(AlertEvent.WARNING, run, code + ": " + first.describe());
      if (run.submission().origin().version() == 0) {
        emit(state.alerts().ofUnregisteredJob(incident, state.timeMs()));
      } else if (streaks().get(job, WARNING + code) == null) {
        send(incident.with(describe(run), Unresolved.NONE));
      }
      if (registered) {
        store(streaks().with(new Failing(job, WARNING + code, clockMs, 1, clockMs, "")));
      }
    }
    List<Failing> known =
        streaks()
            .of(job, WARNING)
            .sorted(Comparator.comparingLong(Failing::toldMs).reversed())
            .toList();
    List<Failing> old =
        known.stream()
            .filter(
                each ->
                    known.indexOf(each) >= CODES_MAX
                        || (run.state() == RunState.SUCCEEDED
                            && clockMs - each.toldMs() > WARNING_KNOWN_MS))
            .toList();
    if (registered && !old.isEmpty()) {
      store(streaks().without(old));
    }
  }

  private Streaks streaks() {
    return state.alerts().streaks();
  }

  private Stream<Failing> failureStreaks() {
    return streaks().of(job, "").filter(each -> !each.group().startsWith(WARNING));
  }

  private Unresolved unresolved() {
    Failures all = state.failures();
    return new Unresolved(
        all.count(job), all.of(job).limit(NAMED_RUNS_MAX).map(Failure::run).toList());
  }

  /** A deleted job has no series, because nothing would end them. */
  private void store(Streaks next) {
    if (state.jobs().get(job).isPresent()) {
      emit(state.alerts().with(next).with(job, unresolved()));
    }
  }

  private void send(Incident incident) {
    send(List.of(incident));
  }

  /** A deleted job has lost its alert settings, and reports only failures. */
  private void send(List<Incident> choices) {
    RegisteredJob registered = state.jobs().get(job).orElse(null);
    if (registered != null || choices.getFirst().event() == AlertEvent.FAILURE) {
      emit(
          state
              .alerts()
              .enqueue(
                  choices.stream().map(each -> each.ofJob(job)).toList(),
                  registered,
                  state.timeMs()));
    }
  }

  private void emit(Alerts next) {
    if (!next.outboxes().isEmpty() && !next.equals(state.alerts())) {
      step.emit(new AlertsChanged(next));
    }
  }
}
