package dev.signalbox.core.reason;

import dev.signalbox.core.dataset.trigger.DatasetWaits;
import dev.signalbox.core.dataset.trigger.RunStarts;
import dev.signalbox.core.dataset.trigger.TriggerView;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.StateLock;
import dev.signalbox.core.queue.Claim;
import dev.signalbox.core.queue.Pools;
import dev.signalbox.core.queue.Requirements;
import dev.signalbox.core.queue.RunGroup;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.queue.Shortages;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.FrozenRuns;
import dev.signalbox.core.run.Requeue;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillDecisions;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.SeparateRuns;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Spans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Explains what a live run is waiting for. A run is immutable, so only the lookups of limits and
 * datasets take the state's lock, one at a time.
 */
public final class Reasons {
  /** The maximum number of names that one message lists. */
  private static final int NAMES_MAX = 5;

  private final State state;
  private final Run run;
  private final Predicate<String> visible;
  private final StateLock lock;
  private final Runnable checkpoint;
  private final List<Reason> reasons = new ArrayList<>();
  private final Shortages shortages;
  private final Map<Requirements, Optional<String>> limits = new TreeMap<>();
  private final Map<Requirements, Optional<String>> missingWorkers = new TreeMap<>();
  private String slot = "";

  private Reasons(
      State state, Run run, Predicate<String> visible, StateLock lock, Runnable checkpoint) {
    this.lock = lock;
    this.checkpoint = checkpoint;
    this.visible = visible;
    this.state = state;
    this.run = run;
    this.shortages = new Shortages(state.readyQueues());
  }

  /** For the thread that applies commands. */
  public static List<Reason> of(State state, Run run, Predicate<String> visible) {
    return of(state, run, visible, Supplier::get, () -> {});
  }

  /**
   * The texts name another job's runs only if {@code visible} accepts that job's name. Long loops
   * call {@code checkpoint}, never under the lock.
   */
  public static List<Reason> of(
      State state, Run run, Predicate<String> visible, StateLock lock, Runnable checkpoint) {
    Reasons reasons = new Reasons(state, run, visible, lock, checkpoint);
    if (run.stop().requested()) {
      reasons.add("", "is being stopped: " + run.message());
    } else if (run.isLate()) {
      reasons.add("", run.message());
    }
    reasons
        .datasets(view -> RunStarts.changes(view, run))
        .ifPresent(text -> reasons.add("", "is outdated: " + text));
    if (run.state() == RunState.QUEUED) {
      reasons.queued();
    } else {
      for (int task = 0; task < run.tasks().size(); task++) {
        checkpoint.run();
        reasons.task(task);
      }
    }
    return reasons.reasons;
  }

  /** Describes the upstream run that a backfill's next run waits for. */
  public static Optional<String> of(State state, Backfill backfill, Predicate<String> visible) {
    if (state.jobs().isPaused(backfill.job()) && backfill.next().isPresent()) {
      return Optional.of("the paused job " + backfill.job() + " to be resumed");
    }
    return BackfillDecisions.waitsFor(state, backfill, visible);
  }

  /** Every question about datasets passes here. */
  private Optional<String> datasets(Function<TriggerView, Optional<String>> question) {
    return lock.hold(() -> question.apply(state));
  }

  private void add(String task, String text) {
    reasons.add(new Reason(task, text, 0, false));
  }

  private void addRoutine(String task, String text) {
    reasons.add(new Reason(task, text, 0, true));
  }

  private void queued() {
    String job = run.spec().name();
    String name = run.spec().queue();
    var now = lock.hold(() -> Map.entry(state.queue(name), state.frozenRuns()));
    Optional<RunQueue> queue = now.getKey().filter(q -> q.concurrency() > 0);
    Optional<String> inputs = datasets(view -> RunStarts.describe(view, run, visible));
    if (inputs.isPresent()) {
      add("", inputs.get());
    } else if (state.held(run)) {
      add("", "its job is paused; to resume it, run: signalbox job resume " + job);
    } else if (queue.isEmpty()) {
      add(
          "",
          "its queue "
              + name
              + " no longer exists; to create it again, run: signalbox queue set "
              + name
              + " --concurrency N");
    } else if (queue.get().free() == 0) {
      String by = names(runningIn(queue.get(), now.getValue()));
      add(
          "",
          "its queue "
              + name
              + " is at its concurrency limit with "
              + queue.get().running()
              + " running: "
              + by);
    } else {

      add(
          "",
          lock.hold(
                  () ->
                      state
                          .readyQueues()
                          .group(run.submission())
                          .filter(RunGroup::full)
                          .map(this::full))
              .or(
                  () ->
                      IntStream.range(0, run.tasks().size())
                          .filter(task -> run.task(task).state() == TaskState.READY)
                          .mapToObj(this::limit)
                          .flatMap(Optional::stream)
                          .findFirst())
              .or(() -> shortages.noWorker(run))
              .orElseGet(this::slot));
    }
  }

  private String full(RunGroup group) {
    String key = state.readyQueues().concurrencyKey(run.submission());
    String runs = names(group.running().stream().map(id -> new RunId(id).toString()));
    return "waits for %s: the concurrency limit is %d for job %s%s"
        .formatted(
            runs,
            group.atMost(),
            run.spec().name(),
            key.isEmpty() ? "" : " and key " + Quoting.quote(key));
  }

  private Stream<String> runningIn(RunQueue queue, FrozenRuns runs) {
    return runs.started().stream()
        .filter(other -> other.spec().queue().equals(queue.name()))
        .limit(queue.running())
        .map(
            other ->
                visible.test(other.spec().name())
                    ? other.id() + " " + other.spec().name()
                    : "runs of other namespaces")
        .distinct();
  }

  /** Explains why ready tasks have no slot. The text is the same for all, so it is cached. */
  private String slot() {
    if (slot.isEmpty()) {
      slot = lock.hold(this::findSlot);
    }
    return slot;
  }

  private String findSlot() {
    int slots = state.workers().stream().mapToInt(WorkerSlots::slots).sum();
    int free = state.workers().stream().mapToInt(WorkerSlots::free).sum();
    return free > 0
        ? "is about to start, or waits for a free slot on a matching worker"
        : "waits for a worker: all " + slots + " slots are in use";
  }

  private void task(int index) {
    Task task = run.task(index);
    String name = run.taskSpec(index).name();
    if (task.state() == TaskState.WAITING) {
      String needs =
          names(
              run.taskSpec(index).needs().stream()
                  .filter(need -> !run.task(run.spec().indexOf(need)).state().terminal()));
      int atMost = run.taskSpec(index).fanOut().atMost();
      addRoutine(
          name,
          needs.isEmpty()
              ? (atMost == 0
                  ? "waits for the tasks of its group"
                  : "waits for other items: at most " + atMost + " run at a time")
              : "waits for " + needs);
    } else if (task.notBeforeMs() > 0 && Adoption.tries(task) == 0) {
      reasons.add(
          new Reason(
              name,
              "repeats until its condition holds; attempt " + (task.attempts().size() + 1),
              task.notBeforeMs(),
              false));
    } else if (task.state() == TaskState.READY && task.notBeforeMs() > 0) {
      String last = task.last().map(attempt -> attempt.message()).orElse("");
      String text =
          "waits for a retry"
              + (last.isEmpty() ? "" : ", after: " + last)
              + "; attempt "
              + (Adoption.tries(task) + 1)
              + " of "
              + run.taskSpec(index).attemptsMax();
      reasons.add(new Reason(name, text, task.notBeforeMs(), false));
    } else if (task.state() == TaskState.READY) {
      add(name, limit(index).or(() -> noWorker(index)).orElseGet(this::slot));
    } else if (task.state() == TaskState.RUNNING) {
      running(index);
    }
  }

  /** Describes the quota, pool or other limit that blocks the task. */
  private Optional<String> limit(int task) {
    return limits.computeIfAbsent(
        Requirements.of(run, task),
        _ -> {
          checkpoint.run();
          return lock.hold(() -> findLimit(task));
        });
  }

  private Optional<String> findLimit(int task) {
    return shortages
        .overQuota(run, task)
        .or(() -> state.readyQueues().quotas().lacksForTask(run, task).map("waits for "::concat))
        .or(() -> claim(task, false))
        .or(() -> resources(task))
        .or(() -> claim(task, true));
  }

  private Optional<String> noWorker(int task) {
    return missingWorkers.computeIfAbsent(
        state.placementRules().ofReady(run, task),
        _ -> shortages.noWorker(run, task).map("waits for "::concat));
  }

  private Optional<String> resources(int task) {
    return shortages
        .inUse(run, task)
        .or(
            () ->
                shortages
                    .reservedFor(
                        run, task, state.placementRules().reservations(state, state.clockMs()))
                    .map(this::reservation));
  }

  private String reservation(TaskRef holder) {
    Run other = state.run(holder);
    return "waits behind "
        + (visible.test(other.spec().name())
            ? "task " + other.taskSpec(holder.task()).name() + " of " + other.id()
            : "a task of another namespace")
        + ", for which resources are reserved as they become free";
  }

  /**
   * Describes the full limit that blocks the task. With {@code orTurn}, falls back to the pool in
   * which other tasks are ahead of it.
   */
  private Optional<String> claim(int task, boolean orTurn) {
    List<Claim> claims = Requirements.of(run, task).claims();
    boolean hasWorker =
        orTurn
            && !claims.isEmpty()
            && shortages.noWorker(run, task).isEmpty()
            && state.workers().stream().anyMatch(worker -> worker.free() > 0);
    return claims.stream()
        .filter(claim -> !state.readyQueues().pools().hasRoom(claim))
        .findFirst()
        .or(
            () ->
                claims.stream()
                    .filter(claim -> hasWorker && claim.kind() == Claim.Kind.POOL)
                    .findFirst())
        .map(
            claim ->
                switch (claim.kind()) {
                  case JOB ->
                      "waits for other tasks: at most "
                          + claim.slots()
                          + " of its job run at a time";
                  case STATE -> "waits for the same task of another run, which uses its state";
                  case POOL -> pool(claim);
                });
  }

  private String pool(Claim claim) {
    Pools pools = state.readyQueues().pools();
    String advice = "; run: signalbox pool set " + claim.name() + " --slots N";
    if (!pools.sizes().has(claim.name())) {
      return "its pool " + claim.name() + " does not exist" + advice;
    }
    if (pools.hasRoom(claim)) {
      return "waits behind other tasks of pool " + claim.name() + ", or for a matching worker";
    }
    return "waits for pool %s: it needs %d, and %d of %d slots are in use"
            .formatted(claim.name(), claim.weight(), pools.used(claim), pools.slots(claim))
        + (claim.weight() > pools.slots(claim) ? advice : "");
  }

  private String describe(int task, Action.Wait wait, String worker) {
    return switch (wait) {
      case Action.Approval _ ->
          "waits for approval: %s To answer, run: signalbox approve|reject %s %s"
              .formatted(wait.subject(), run.id(), run.taskSpec(task).name());
      case Action.Until _ -> "waits until " + wait.subject();
      case Action.Probe probe ->
          "waits for %s; %s checks every %s and writes the results to the task's log"
              .formatted(wait.subject(), worker, Spans.text(probe.everyMs()));
      case Action.DatasetWait _, Action.Delay _ ->
          datasets(view -> DatasetWaits.describe(view, run, task, visible))
              .orElse("waits for " + wait.subject());
    };
  }

  private void running(int task) {
    TaskSpec spec = run.taskSpec(task);
    String worker = "worker " + run.liveAttempt(task).worker();
    Optional<Run> awaited =
        spec.action() instanceof Action.AwaitedJob
            ? lock.hold(() -> SeparateRuns.awaited(state, run, task))
            : Optional.empty();
    if (awaited.isPresent()) {
      RunId other = awaited.get().id();
      add(spec.name(), "waits for the run %s; see: signalbox why %s".formatted(other, other));
      return;
    }
    if (!(spec.action() instanceof Action.Wait)) {
      String why = run.liveAttempt(task).message();
      if (why.isEmpty()) {
        addRoutine(spec.name(), "runs on " + worker);
      } else if (Requeue.isStoreWait(why)) {
        add(
            spec.name(),
            "waits without a slot, because " + ErrorCode.SECRET_STORE_UNAVAILABLE.textOf(why));
      } else {
        add(spec.name(), "has not started yet on " + worker + ": " + why);
      }
      return;
    }
    try {
      if (run.resolver(task).action(spec.action()) instanceof Action.Wait wait) {
        add(spec.name(), describe(task, wait, worker));
      }
    } catch (ExpressionException e) {
      add(spec.name(), "is about to fail: " + e.getMessage());
    }
  }

  private static String names(Stream<String> all) {
    List<String> some = all.limit(NAMES_MAX + 1L).toList();
    return some.size() <= NAMES_MAX
        ? String.join(", ", some)
        : String.join(", ", some.subList(0, NAMES_MAX)) + " and others";
  }
}
