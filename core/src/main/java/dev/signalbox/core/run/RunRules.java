package dev.signalbox.core.run;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.Warning;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Decides what happens in one run when an attempt ends or the run is stopped. Events apply
 * immediately, so each rule sees the effects of the previous one.
 */
public final class RunRules {
  private final long nowMs;
  private final Function<RunEvent, Run> applyEvent;
  private final RunContext context;

  /** The loops and nested jobs that are due for expansion. */
  private final List<Integer> dueToExpand = new ArrayList<>(0);

  private BiFunction<Run, Integer, Optional<Reuse.Result>> results = Reuse::resultOf;

  private Run run;

  public RunRules(Run run, long nowMs, RunContext context, Function<RunEvent, Run> applyEvent) {
    this.run = run;
    this.nowMs = nowMs;
    this.context = context;
    this.applyEvent = applyEvent;
  }

  /**
   * Sets the source of task results for a simulated run. The function is called once for each task
   * that is about to start. If it returns a result, the task ends with that instead.
   */
  public RunRules withResults(BiFunction<Run, Integer, Optional<Reuse.Result>> others) {
    results = others;
    return this;
  }

  private void emit(RunEvent event) {
    run = applyEvent.apply(event);
  }

  public void stop(StopCause cause, String message) {
    // Tasks with the rule ALWAYS clean up after others, so a run that never started omits them.
    boolean begun = run.state() == RunState.RUNNING;
    emit(new RunEvent.StopRequested(run.id(), cause, message));
    List<Integer> ended = new ArrayList<>();
    for (int task = 0; task < run.tasks().size(); task++) {
      Task now = run.task(task);
      if (begun && (!run.stopped(task) || standsForOthers(task))) {
        continue;
      }
      if (now.live().isPresent()) {
        stopAttempt(task, StopCause.CANCEL);
      } else if (!now.state().terminal()) {
        end(task, TaskState.CANCELLED, "");
        ended.add(task);
      }
    }
    settle(ended);
    finishIfDone();
  }

  /** Whether the task is an expanded loop or nested job, which ends only after its tasks. */
  private boolean standsForOthers(int task) {
    return run.taskSpec(task).standsForOthers();
  }

  /**
   * Forces a task to end in the given state. A live attempt is recorded as cancelled, so the task
   * may have one only if the attempt merely waits for something and runs no program.
   */
  public void mark(int task, TaskState state, String message) {
    if (run.task(task).live().isPresent()) {
      Outcome stopped = new Outcome(AttemptState.CANCELLED, -1, 0, message);
      emit(new RunEvent.AttemptEnded(run.id(), task, stopped, nowMs));
    }
    // A loop item that is still WAITING does not count toward the loop's concurrency limit, so
    // ending it must not let another item start.
    boolean admitted = run.task(task).state() != TaskState.WAITING;
    end(task, state, message);
    settle(List.of(task), admitted);
    finishIfDone();
  }

  public void stopAttempt(int task, StopCause cause) {
    if (!run.liveAttempt(task).stop().requested()) {
      emit(new RunEvent.AttemptStopRequested(run.id(), task, cause));
    }
  }

  /**
   * Gives a ready task the values that it stored in earlier runs, for its next attempt.
   *
   * @return false if the task has ended instead, because of a condition on those values
   */
  public boolean readState(int task, Values stored) {
    boolean first =
        context.rules().recovery().carriesOver() && run.task(task).successes().isEmpty();
    if (!Triggers.dependsOnState(run, task, context)) {
      emit(new RunEvent.StateRead(run.id(), task, stored, first));
      return true;
    }
    // Merge in the task's declared initial values, so that the recorded values are never empty.
    // Triggers.awaitsState takes empty values to mean that the condition is not evaluated yet.
    emit(
        new RunEvent.StateRead(
            run.id(),
            task,
            Values.of(run.taskSpec(task).get(TaskOption.STATE)).with(stored),
            first));
    switch (Triggers.byCondition(run, task, context)) {
      case Triggers.Verdict.Skip(String why, boolean absorbs) ->
          emit(new RunEvent.TaskEnded(run.id(), task, TaskState.SKIPPED, why, nowMs, absorbs));
      case Triggers.Verdict.Fail(String why) -> failBeforeStart(task, why);
      case Triggers.Verdict.Start _, Triggers.Verdict.Wait _ -> {
        return true;
      }
    }
    settle(List.of(task));
    finishIfDone();
    return false;
  }

  /** Fails a ready task without another attempt. */
  public void reject(int task, String why) {
    failBeforeStart(task, why);
    settle(List.of(task));
    finishIfDone();
  }

  /** Records why the attempt has not started. A report that arrives after the start is ignored. */
  public void attemptWaiting(int task, String why) {
    Attempt attempt = run.liveAttempt(task);
    // An attempt that has given up its slot cannot get it back.
    boolean regresses = Requeue.waitsForStore(attempt) && !Requeue.isStoreWait(why);
    if (attempt.state() == AttemptState.ASSIGNED && !attempt.message().equals(why) && !regresses) {
      emit(new RunEvent.AttemptWaiting(run.id(), task, why));
    }
  }

  public void childrenReported(int task, List<ChildTask> reported) {
    List<ChildTask> all = ChildTasks.merged(run, task, reported);
    if (!all.equals(run.task(task).children())) {
      emit(new RunEvent.ChildrenChanged(run.id(), task, all));
    }
  }

  public void checkpointsStored(int task, Checkpoints all) {
    emit(new RunEvent.CheckpointsStored(run.id(), task, all));
  }

  /** Ends the live attempt, and makes the task ready so that a new attempt takes over its pod. */
  public void handOver(int task) {
    Outcome outcome = Adoption.handedOver(run.liveAttempt(task).worker());
    emit(new RunEvent.AttemptEnded(run.id(), task, outcome, nowMs));
    emit(new RunEvent.TaskReady(run.id(), task, 0, nowMs));
  }

  /** Records the start. The time is clamped, because the worker's clock may be skewed. */
  public void attemptStarted(int task, long startedMs) {
    Attempt attempt = run.liveAttempt(task);
    if (attempt.state() == AttemptState.ASSIGNED) {
      long bounded = Math.min(Math.max(startedMs, attempt.assignedMs()), nowMs);
      emit(new RunEvent.AttemptStarted(run.id(), task, bounded, nowMs));
    }
  }

  /** All of the attempt's processes must have exited. {@code random}, 0 to 1, jitters a retry. */
  public void attemptEnded(int task, Outcome reported, double random) {
    Outcome outcome =
        new AttemptRules(run, task, nowMs, context)
            .recorded(StrictRuns.judge(run, task, reported))
            .withOutputBytes(reported.outputBytes());
    warn(task, outcome);
    Outcome stored = context.rules().flow().stored(run, outcome);
    emit(new RunEvent.AttemptEnded(run.id(), task, stored, nowMs));
    switch (new AttemptRules(run, task, nowMs, context).after(outcome, random)) {
      case AttemptRules.Next.Again(long delayMs) ->
          emit(new RunEvent.TaskReady(run.id(), task, delayMs > 0 ? nowMs + delayMs : 0, nowMs));
      case AttemptRules.Next.End(TaskState state, String message) -> {
        end(task, state, message);
        if (state == TaskState.FAILED && !run.stopped(task)) {
          run = context.rules().flow().afterFailure(run, nowMs, applyEvent);
        }
        settle(List.of(task));
        finishIfDone();
      }
    }
  }

  /** A failed attempt's warnings stay in its log, because its work is repeated or reported. */
  private void warn(int task, Outcome outcome) {
    TaskSpec spec = run.taskSpec(task);
    List<Warning> all = StrictRuns.hazards(run, task);
    all.addAll(outcome.warnings());
    if (outcome.state() == AttemptState.SUCCEEDED
        || StrictRuns.hasFailed(outcome)
        || spec.get(TaskOption.EXIT_CODES).skip().contains(outcome.exitCode())) {
      warn(task, all);
    }
  }

  private void warn(int task, List<Warning> all) {
    if (!all.isEmpty() && context.rules().flow().recordsWarnings()) {
      String name = run.taskSpec(task).name();
      Submission warned =
          RunMetadata.warnedByTasks(
              run.submission(), all.stream().map(each -> each.in(name)).toList());
      emit(new RunEvent.TaskWarned(run.id(), task, warned.origin().details()));
    }
  }

  /** Warns of a task that ends without an attempt. Returns true if that has failed it. */
  private boolean failsBy(int task, Optional<Warning> hazard) {
    List<Warning> all = hazard.stream().toList();
    warn(task, all);
    Optional<Warning> fatal = StrictRuns.of(run, task).violation(all);
    fatal.ifPresent(warning -> failBeforeStart(task, Strictness.error(warning)));
    return fatal.isPresent();
  }

  /** Evaluates the waiting tasks without dependencies, which only their conditions can block. */
  public void begin() {
    List<Integer> waiting = new ArrayList<>(0);
    for (int task = 0; task < run.tasks().size(); task++) {
      if (run.task(task).state() == TaskState.WAITING && run.taskSpec(task).needs().isEmpty()) {
        waiting.add(task);
      }
    }
    if (!waiting.isEmpty()) {
      settle(waiting.stream().filter(this::endsBefore).toList());
      finishIfDone();
    }
  }

  private void settle(List<Integer> ended) {
    settle(ended, true);
  }

  /**
   * Starts or skips the dependents of these ended tasks, and propagates the skips. With {@code
   * makeRoom}, further items of the same loop may start in their place.
   */
  private void settle(List<Integer> ended, boolean makeRoom) {
    if (run.tasks().size() == 1 && dueToExpand.isEmpty()) {
      return;
    }
    Deque<Integer> unsettled = new ArrayDeque<>(ended);
    Map<Integer, Integer> open = new TreeMap<>();
    while (!unsettled.isEmpty() || !dueToExpand.isEmpty()) {
      if (unsettled.isEmpty()) {
        unsettled.addAll(expandTasks());
        continue;
      }
      int over = unsettled.remove();
      for (int item : FanOutLimit.stoppedBy(run, over, dueToExpand)) {
        String why = run.taskSpec(over).name() + " has failed";
        emit(new RunEvent.TaskEnded(run.id(), item, TaskState.SKIPPED, why, nowMs, true));
        unsettled.add(item);
      }
      for (int task : Triggers.affected(run, over, open)) {
        if (run.task(task).state() == TaskState.WAITING && endsBefore(task)) {
          unsettled.add(task);
        }
      }
      // If the ended task was an item of a loop with a concurrency limit, start the next item.
      // Tasks that this method ended itself had counted toward the limit, whatever makeRoom says.
      if (makeRoom || (context.rules().flow().admitsAfterMarks() && !ended.contains(over))) {
        FanOutLimit.next(run, over, dueToExpand).stream()
            .filter(this::endsOnEntry)
            .forEach(unsettled::add);
      }
    }
  }

  /** Starts a waiting task if it is due. Returns true if it ended instead, without starting. */
  private boolean endsBefore(int task) {
    Triggers.Verdict verdict = Triggers.of(run, task, context);
    if (!(verdict instanceof Triggers.Verdict.Wait) && endsUnapproved(task)) {
      return true;
    }
    if (verdict instanceof Triggers.Verdict.Skip
        && failsBy(task, LoopHazards.skippedItem(run, task, context))) {
      return true;
    }
    if (!(verdict instanceof Triggers.Verdict.Wait)
        && failsBy(task, Triggers.hazard(run, task, context))) {
      return true;
    }
    switch (verdict) {
      case Triggers.Verdict.Start start -> start(task);
      case Triggers.Verdict.Skip(String why, boolean absorbs) ->
          emit(
              new RunEvent.TaskEnded(
                  run.id(),
                  task,
                  standsForOthers(task) ? unsuccessful(task) : TaskState.SKIPPED,
                  why,
                  nowMs,
                  absorbs));
      case Triggers.Verdict.Fail(String why) -> {
        if (!Reuse.isLeftOut(run, task) || !reuses(task)) {
          failBeforeStart(task, why);
        }
      }
      case Triggers.Verdict.Wait wait -> {}
    }
    return run.task(task).state().terminal();
  }

  /** Skips a loop or a nested job that would let later tasks run without an approval. */
  private boolean endsUnapproved(int task) {
    Optional<String> approval = context.rules().recovery().missingApproval(run, task);
    approval.ifPresent(
        name ->
            emit(
                new RunEvent.TaskEnded(
                    run.id(), task, TaskState.SKIPPED, name + " was not approved", nowMs, true)));
    return approval.isPresent();
  }

  private TaskState unsuccessful(int task) {
    return run.stopped(task) ? TaskState.CANCELLED : TaskState.FAILED;
  }

  /** Starts a limited loop's next item. Returns true if it ended at once by reusing a result. */
  private boolean endsOnEntry(int task) {
    if (Triggers.of(run, task, context) instanceof Triggers.Verdict.Start) {
      admit(task);
    }
    return run.task(task).state().terminal();
  }

  /** Ends the task with its result from an earlier run, if it has one to reuse. */
  private boolean reuses(int task) {
    Optional<Reuse.Result> result = results.apply(run, task);
    result.ifPresent(given -> end(task, given.state(), given.message()));
    return result.isPresent();
  }

  private boolean hasPartLeftOut(int task) {
    return run.submission().origin().reuse() != null
        && run.taskSpec(task).needs().stream()
            .map(run.spec()::indexOf)
            .anyMatch(
                part ->
                    Reuse.isLeftOut(run, part) || (standsForOthers(part) && hasPartLeftOut(part)));
  }

  private void start(int task) {
    TaskSpec spec = run.taskSpec(task);
    if (standsForOthers(task) && hasPartLeftOut(task)) {
      end(task, TaskState.SKIPPED, "some of its tasks were not selected");
    } else if (Upstream.isLoop(spec) && Upstream.hasSkippedItem(run, spec)) {
      end(task, TaskState.SKIPPED, "an item was skipped");
    } else if (spec.isRound() && spec.fanOut().standsForOthers(spec.name())) {
      AttemptRules.Next.End last = new AttemptRules(run, task, nowMs, context).afterRounds();
      if (last.state() != TaskState.SUCCEEDED
          || !failsBy(task, LoopHazards.staleOutput(run, task))) {
        end(task, last.state(), last.message());
      }
    } else if (standsForOthers(task)) {
      end(task, run.stopped(task) ? TaskState.CANCELLED : TaskState.SUCCEEDED, "");
    } else if (!FanOutLimit.waits(run, task)) {
      admit(task);
    }
  }

  /**
   * Fails a task that has not started. An optional task that needs approval is skipped instead,
   * because its failure would be tolerated, and later tasks would run unapproved.
   */
  private void failBeforeStart(int task, String why) {
    TaskSpec spec = run.taskSpec(task);
    boolean approves = context.rules().recovery().needsApproval(spec, context.jobs());
    end(
        task,
        approves && spec.get(TaskOption.OPTIONAL) ? TaskState.SKIPPED : TaskState.FAILED,
        why);
  }

  private void admit(int task) {
    if (reuses(task)) {
      return;
    }
    if (run.taskSpec(task).expands()) {
      dueToExpand.add(task);
    } else {
      emit(new RunEvent.TaskReady(run.id(), task, 0, nowMs));
    }
  }

  /** Expands the due loops and nested jobs. Returns the tasks that ended without starting. */
  private List<Integer> expandTasks() {
    List<Integer> due = context.rules().flow().toExpand(dueToExpand);
    dueToExpand.clear();
    Expansion expansion = new Expansion(run, context);
    int before = run.tasks().size();
    JobSpec more = expansion.of(due);
    long addedBytes = RunSize.growth(run.spec(), more);
    Optional<String> full =
        context.budget().rejection(run.spec().name(), addedBytes, StateBudget.Purpose.PROGRESS);
    if (full.isPresent()) {
      due.forEach(task -> failBeforeStart(task, full.get()));
      return due;
    }
    if (expansion.rejected().size() < due.size()) {
      Reuse reuse = run.submission().origin().reuse();
      emit(
          new RunEvent.TasksExpanded(run.id(), reuse == null ? more : reuse.applyTo(more, before)));
    }
    List<Integer> ended = new ArrayList<>(expansion.rejected().keySet());
    expansion.rejected().forEach(this::failBeforeStart);
    for (int task : due) {
      if (!expansion.rejected().containsKey(task) && run.taskSpec(task).needs().isEmpty()) {
        end(task, TaskState.SUCCEEDED, context.rules().texts().emptyLoop());
        ended.add(task);
      }
    }
    for (int task = before; task < run.tasks().size(); task++) {
      if (run.taskSpec(task).fanOut().isOfItem() && !run.taskSpec(task).isRound()) {
        // Start a loop item directly: its dependencies were checked before the loop was expanded.
        start(task);
        if (run.task(task).state().terminal()) {
          ended.add(task);
        }
      } else if (endsBefore(task)) {
        ended.add(task);
      }
    }
    return ended;
  }

  private void finishIfDone() {
    if (!run.tasks().allEnded()) {
      return;
    }
    // Skipped tasks alone do not fail the run.
    boolean succeeded = IntStream.range(0, run.tasks().size()).noneMatch(run::failsRun);
    Optional<String> warning = StrictRuns.problem(run);
    if (succeeded && warning.isPresent()) {
      emit(new RunEvent.RunEnded(run.id(), RunState.FAILED, warning.get(), nowMs));
      return;
    }
    // A stop request that came too late does not override a success.
    RunState end =
        succeeded
            ? RunState.SUCCEEDED
            : run.stop().requested() && run.stop() != StopCause.TIMEOUT
                ? RunState.CANCELLED
                : RunState.FAILED;
    // A late run that succeeds keeps its lateness message.
    boolean keepsMessage = succeeded ? run.isLate() : run.stop().requested();
    String message = keepsMessage ? run.message() : succeeded ? "" : failure();
    message = context.rules().recovery().endMessage(message, run);
    emit(new RunEvent.RunEnded(run.id(), end, message, nowMs));
  }

  private String failure() {
    for (int task = 0; task < run.tasks().size(); task++) {
      if (run.task(task).state() == TaskState.FAILED
          && run.failsRun(task)
          && (!standsForOthers(task)
              || (run.taskSpec(task).isRound() && Upstream.failure(run, task).isEmpty()))) {
        return "task " + run.taskSpec(task).name() + ": " + run.task(task).message();
      }
    }
    return "";
  }

  private void end(int task, TaskState end, String message) {
    emit(new RunEvent.TaskEnded(run.id(), task, end, message, nowMs));
  }
}
