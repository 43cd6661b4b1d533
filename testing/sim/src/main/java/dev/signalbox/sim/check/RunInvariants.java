package dev.signalbox.sim.check;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Change;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Checks each change of a run against the invariants, and against what its attempts really did. */
public final class RunInvariants {
  private static final long NS_PER_MS = 1_000_000;

  private final World world;
  private final Places places;
  private final Map<RunId, Run> seen = new HashMap<>();
  private final Map<RunId, Long> messageChars = new HashMap<>();
  private final Map<Long, AttemptKey> fences = new HashMap<>();
  private final Map<RunId, Long> fetchedLedNs = new HashMap<>();
  private final Map<AttemptKey, Long> assignedNs = new HashMap<>();
  private final Set<RunId> fetchedRegularly = new HashSet<>();
  private long ledNs;
  private long leadsSinceNs = -1;

  RunInvariants(World world, Places places) {
    this.world = world;
    this.places = places;
  }

  /**
   * Checks a run that has just changed.
   *
   * @param workerLost whether a worker's lease expired, so that its attempts' outcomes are unknown
   */
  void changed(Run run, boolean workerLost) {
    Run before = seen.put(run.id(), run);
    if (before == null) {
      fetchedLedNs.put(run.id(), ledNs());
    } else {
      checkHistoryAppendOnly(before, run);
    }
    boolean sameJob = before != null && Objects.equals(before.spec(), run.spec());
    for (int task = 0; task < run.tasks().size(); task++) {
      // Skip unchanged tasks: their dependencies had ended, and terminal states never change.
      if (sameJob && Objects.equals(before.task(task), run.task(task))) {
        continue;
      }
      long moreChars = messageChars(run.task(task));
      if (before != null && task < before.tasks().size()) {
        taskGrown(before, run, task);
        moreChars -= messageChars(before.task(task));
      }
      messageChars.merge(run.id(), moreChars, Long::sum);
      task(before, run, task, workerLost);
    }
    bounded(run);
    boolean stopsNow = before == null || !before.stop().requested();
    if (run.stop() == StopCause.NOT_FETCHED && stopsNow) {
      notFetched(run);
    }
  }

  private static long messageChars(Task task) {
    return task.attempts().stream().mapToLong(attempt -> attempt.message().length()).sum();
  }

  /** Checks that a run's messages stay within their size limit, however many attempts fail. */
  private void bounded(Run run) {
    int attempts = run.attemptsTotal();
    if (attempts > Bounds.WHOLE_MESSAGES_MAX) {
      long chars = messageChars.getOrDefault(run.id(), 0L);
      long most = (long) Bounds.WHOLE_MESSAGES_MAX * Bounds.MESSAGE_CHARS_MAX;
      Violation.unless(
          chars <= most + (long) attempts * Bounds.BRIEF_CHARS_MAX,
          "memory: %s has messages of %s characters",
          run.id(),
          chars);
    }
  }

  /** Checks that a run's history is append-only. */
  public static void grown(Run before, Run after) {
    checkHistoryAppendOnly(before, after);
    for (int task = 0; task < before.tasks().size(); task++) {
      taskGrown(before, after, task);
    }
  }

  private static void checkHistoryAppendOnly(Run before, Run after) {
    List<Change> old = before.changes();
    boolean kept =
        after.changes().size() >= old.size() && after.tasks().size() >= before.tasks().size();
    // This loop is cheap: the old and new lists hold the same Change instances, so Objects.equals
    // returns at its identity check.
    for (int i = 0; kept && i < old.size(); i++) {
      kept = Objects.equals(old.get(i), after.changes().get(i));
    }
    Violation.unless(kept, "I11: %s has another story than before", after.id());
    Violation.unless(
        !before.state().terminal() || before.equals(after), "I4: %s had ended", after.id());
  }

  private static void taskGrown(Run before, Run after, int task) {
    Task was = before.task(task);
    Violation.unless(
        !was.state().terminal() || was.equals(after.task(task)),
        "I4: %s/%s had ended",
        after.id(),
        task);
  }

  private void task(Run before, Run run, int index, boolean workerLost) {
    Task task = run.task(index);
    List<Attempt> attempts = task.attempts();
    TaskSpec spec = run.taskSpec(index);
    boolean waits = spec.action() instanceof Action.Wait;
    Violation.unless(
        attempts.stream().filter(each -> !waits || each.state() != AttemptState.LOST).count()
            <= (long) spec.attemptsMax() * Math.max(1, spec.get(TaskOption.REPEAT).atMost()),
        "I6: %s has %s attempts",
        run.id(),
        attempts.size());
    for (int i = 0; i < attempts.size(); i++) {
      Attempt attempt = attempts.get(i);
      AttemptKey key = run.key(index, attempt);
      AttemptKey other = fences.putIfAbsent(attempt.fence(), key);
      Violation.unless(other == null || other.equals(key), "I5: %s has the fence of another", key);
      assignedNs.putIfAbsent(key, world.nanos());
      boolean last = i == attempts.size() - 1;
      Violation.unless(
          last || attempt.state().terminal(), "I3: %s is live beside a later one", key);
      boolean endsNow = attempt.state().terminal() && liveBefore(before, index, i);
      if (endsNow && !waits && !spec.startsRun()) {
        ended(key, attempt, workerLost);
      }
      if (attempt.stop() == StopCause.TIMEOUT && stopBefore(before, index, i) == StopCause.NONE) {
        timedOut(waits ? run.key(index, attempts.getFirst()) : key, spec.attemptMs());
      }
    }
    if (!attempts.isEmpty() && !spec.when().rule().startsEarly()) {
      needsMet(run, index);
    }
    if (spec.action() instanceof Action.NestedJob job && job.begun()) {
      world.note("nested job");
      withinRun(run, index);
    }
  }

  /**
   * Checks a nested job's parent task: it has no attempts, ends after all nested tasks, and
   * succeeds only if no required one has failed.
   */
  private static void withinRun(Run run, int index) {
    TaskSpec spec = run.taskSpec(index);
    Task task = run.task(index);
    Violation.unless(task.attempts().isEmpty(), "I6: %s/%s has an attempt", run.id(), index);
    for (String need : spec.needs()) {
      int part = run.spec().indexOf(need);
      TaskState state = run.task(part).state();
      Violation.unless(
          run.taskSpec(part).parent().equals(spec.name()), "I6: %s is no part of a job", need);
      Violation.unless(
          !task.state().terminal() || state.terminal(), "I6: %s ended before %s", run.id(), need);
      Violation.unless(
          task.state() != TaskState.SUCCEEDED
              || state != TaskState.FAILED
              || run.taskSpec(part).get(TaskOption.OPTIONAL),
          "I6: %s has succeeded without %s",
          run.id(),
          need);
    }
  }

  private static boolean liveBefore(Run before, int task, int attempt) {
    return attemptBefore(before, task, attempt).filter(a -> a.state().terminal()).isEmpty();
  }

  private static StopCause stopBefore(Run before, int task, int attempt) {
    return attemptBefore(before, task, attempt).map(Attempt::stop).orElse(StopCause.NONE);
  }

  private static Optional<Attempt> attemptBefore(Run before, int task, int attempt) {
    return before == null
            || task >= before.tasks().size()
            || before.task(task).attempts().size() <= attempt
        ? Optional.empty()
        : Optional.of(before.task(task).attempts().get(attempt));
  }

  /** Checks that an ended attempt has no live process, and that its recorded outcome is true. */
  private void ended(AttemptKey key, Attempt attempt, boolean workerLost) {
    Violation.unless(!places.lives(key), "I3: %s is %s and lives", key, attempt.state());
    Optional<Outcome> truth = places.outcome(key);
    if (workerLost && attempt.state() == AttemptState.LOST) {
      return;
    }
    if (truth.isPresent()) {
      Violation.unless(
          truth.get().state() == attempt.state(),
          "I5: %s ended as %s, recorded is %s",
          key,
          truth.get().state(),
          attempt.state());
    } else {
      Violation.unless(
          attempt.state() != AttemptState.SUCCEEDED || places.succeeded(key),
          "I5: %s succeeded without running",
          key);
    }
  }

  /**
   * Checks that a wall clock jump did not time the attempt out early. Time counts from the log
   * entry that assigned the attempt.
   */
  private void timedOut(AttemptKey key, long timeoutMs) {
    long assigned = assignedNs.getOrDefault(key, 0L);
    // Check only if leadership has been uninterrupted since the assignment. A restarted server
    // initializes its time from the wall clock, so a clock jump may then shorten the timeout.
    if (leadsSinceNs >= 0 && leadsSinceNs <= assigned) {
      long ranMs = (world.nanos() - assigned) / NS_PER_MS;
      Violation.unless(
          ranMs >= timeoutMs - Scenario.APPEND_MS_MAX,
          "timeouts: %s was stopped after %s of %s ms",
          key,
          ranMs,
          timeoutMs);
    }
  }

  private void needsMet(Run run, int index) {
    boolean success = run.taskSpec(index).when().rule() == TriggerRule.ALL_SUCCEEDED;
    for (String need : run.taskSpec(index).needs()) {
      TaskState needed = run.task(run.spec().indexOf(need)).state();
      boolean tolerated =
          needed == TaskState.FAILED
              && run.taskSpec(run.spec().indexOf(need)).get(TaskOption.OPTIONAL);
      Violation.unless(
          (success && !tolerated) ? needed == TaskState.SUCCEEDED : needed.terminal(),
          "I6: %s/%s started before %s",
          run.id(),
          index,
          need);
    }
  }

  // ---- fetch timeouts, which cancel runs that no client polls ----

  void leads(boolean now) {
    if (now && leadsSinceNs < 0) {
      leadsSinceNs = world.nanos();
    } else if (!now && leadsSinceNs >= 0) {
      ledNs += world.nanos() - leadsSinceNs;
      leadsSinceNs = -1;
    }
  }

  /** The total time with a leader. Only this time counts toward fetch timeouts. */
  private long ledNs() {
    return leadsSinceNs < 0 ? ledNs : ledNs + world.nanos() - leadsSinceNs;
  }

  void fetched(RunId id) {
    fetchedLedNs.put(id, ledNs());
  }

  void fetchedRegularly(RunId id) {
    fetchedRegularly.add(id);
  }

  private void notFetched(Run run) {
    Violation.unless(
        !fetchedRegularly.contains(run.id()), "fetch: %s was fetched in time", run.id());
    long silentMs = (ledNs() - fetchedLedNs.getOrDefault(run.id(), 0L)) / NS_PER_MS;
    Violation.unless(
        silentMs >= run.submission().fetchTimeoutMs(),
        "fetch: %s was given up after %s ms",
        run.id(),
        silentMs);
  }
}
