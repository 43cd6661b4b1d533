package dev.signalbox.sim.check;

import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ExitCodes;
import dev.signalbox.core.job.OnTimeout;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.taskstate.SetTaskState;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks limits, trigger rules, approvals, tasks' stored values and jobs that tasks start. It
 * builds its own model from commands and events, independent of the state machine's logic.
 */
final class FlowRules {
  private record Ref(RunId run, String task) {
    Ref to(String other) {
      return new Ref(run, other);
    }
  }

  private final World world;
  private final RunLog history;
  private final Map<String, Integer> pools = new HashMap<>();
  private final Map<StateKey, Long> counters = new HashMap<>();
  private final Set<Ref> live = new LinkedHashSet<>();
  private final Map<Ref, TaskState> ended = new HashMap<>();
  private final Set<Ref> stopped = new HashSet<>();
  private final Set<String> forwarded = new HashSet<>();
  private final Set<Ref> marked = new HashSet<>();
  private final Map<Ref, AnswerApproval> answers = new HashMap<>();
  private final List<AnswerApproval> acknowledged = new ArrayList<>();

  /**
   * The ids of runs that a task must have started, because no client submitted them. An id is
   * removed when that task reports it in its outputs.
   */
  private final Set<String> unclaimed = new TreeSet<>();

  FlowRules(World world, RunLog history) {
    this.world = world;
    this.history = history;
  }

  void acknowledged(AnswerApproval answer) {
    acknowledged.add(answer);
  }

  void atEnd() {
    for (AnswerApproval answer : acknowledged) {
      Ref ref = new Ref(answer.run(), answer.task());
      Violation.unless(
          answer.equals(answers.get(ref))
              && hasEnded(ref, TaskState.SUCCEEDED) == answer.approved(),
          "approvals: %s is lost",
          answer);
      world.note(answer.approved() ? "approved" : "rejected");
    }
  }

  void applied(Command entry, Decision decision) {
    // Skip a command that a follower has forwarded to the leader before. The state machine does not
    // apply it again, and only returns the earlier result.
    if (entry instanceof Command.Forwarded sent
        && !forwarded.add(sent.sender() + " " + sent.sequence())) {
      return;
    }
    Command command = entry.unwrapped();
    boolean abandoned =
        decision instanceof Decision.Rejected late && late.reason() == Decision.Reason.ABANDONED;
    if (command instanceof AnswerApproval answer && !abandoned) {
      answered(answer, decision instanceof Decision.Accepted);
    }
    if (!(decision instanceof Decision.Accepted accepted)) {
      world.note(
          "mark refused",
          decision instanceof Decision.Rejected rejected && rejected.detail().contains("bypass"));
      return;
    }
    if (command instanceof QueueCommand.SetPool set) {
      pools.put(set.name(), set.slots());
      world.note("pool shrunk below its use", used(set.name()) > set.slots());
    } else if (command instanceof SetTaskState set) {
      counters.put(set.key(), counter(set.values()));
    } else if (command instanceof RunCommand.MarkTask mark) {
      Ref ref = new Ref(mark.run(), mark.task());
      Violation.unless(
          !spec(ref).isApproval()
              && guards(ref)
                  .allMatch(
                      guard ->
                          ended.containsKey(guard)
                              && (mark.state() == TaskState.SKIPPED
                                  || !hasEnded(guard, TaskState.FAILED))),
          "approvals: %s bypasses one",
          mark);
      marked.add(ref);
    }
    for (Event event : accepted.events()) {
      if (event instanceof Event.OfRun(RunEvent ofRun)) {
        happened(ofRun, command);
      }
    }
    Violation.unless(unclaimed.isEmpty(), "started jobs: no task has started %s", unclaimed);
  }

  private void answered(AnswerApproval answer, boolean accepted) {
    Ref ref = new Ref(answer.run(), answer.task());

    boolean open = spec(ref).isApproval() && live.contains(ref) && !stopped.contains(ref);
    Violation.unless(
        accepted == open, "approvals: %s%s", answer, open ? " is refused" : " is accepted");
    if (accepted) {
      answers.put(ref, answer);
      world.note("answered after a lost worker", attempts(ref).size() > 1);
    }
  }

  private void happened(RunEvent event, Command command) {
    switch (event) {
      case RunEvent.RunSubmitted(Run run)
          when run.submission().cause() == Cause.MANUAL
              && !(command instanceof RunCommand.SubmitRun) ->
          unclaimed.add(event.run().toString());
      case RunEvent.AttemptAssigned e -> assigned(ref(e.run(), e.task()));
      case RunEvent.AttemptStopRequested e -> stopped.add(ref(e.run(), e.task()));
      case RunEvent.AttemptEnded e -> attemptEnded(ref(e.run(), e.task()), e.outcome());
      case RunEvent.TaskEnded e -> taskEnded(ref(e.run(), e.task()), e.state());
      default -> {}
    }
  }

  private void assigned(Ref ref) {
    live.add(ref);
    stopped.remove(ref);
    TaskSpec spec = spec(ref);
    for (TriggerRule rule : spec.when().rules()) {
      Violation.unless(allows(rule, ref), "I6: %s starts against its rule %s", ref, rule);
      world.note(rule.word());
    }
    Violation.unless(
        guards(ref).allMatch(guard -> hasEnded(guard, TaskState.SUCCEEDED)),
        "approvals: %s starts unapproved",
        ref);
    world.note("started after an approval", guards(ref).findAny().isPresent());
    List<String> setups = spec.get(TaskOption.TEARS_DOWN);
    if (!setups.isEmpty()) {
      Violation.unless(
          setups.stream()
              .flatMap(name -> items(ref.to(spec.sibling(name))))
              .anyMatch(setup -> hasEnded(setup, TaskState.SUCCEEDED)),
          "I6: %s has nothing to tear down",
          ref);
      world.note("teardown");
    }
    checkLimits(ref);
  }

  private void checkLimits(Ref ref) {
    PoolUse pool = spec(ref).get(TaskOption.POOL);
    if (!pool.isNone()) {
      limit("pool", ref, used(pool.name()), pools.getOrDefault(pool.name(), 0));
    }
    for (Ref at = ref; !at.task().isEmpty(); at = at.to(spec(at).parent())) {
      TaskSpec spec = spec(at);
      if (spec.get(TaskOption.JOB_AT_MOST) > 0) {
        long programs =
            live.stream()
                .filter(
                    other ->
                        other.run().equals(ref.run())
                            && other.task().startsWith(spec.sibling(""))
                            && spec(other).action().takesSlot())
                .count();
        limit("job", ref, programs, spec.get(TaskOption.JOB_AT_MOST));
      }
      if (spec.fanOut().atMost() > 0) {
        long active =
            items(ref.to(spec.fanOut().of()))
                .filter(
                    item ->
                        live.stream()
                            .anyMatch(
                                other ->
                                    other.run().equals(ref.run())
                                        && (other.task() + ".").startsWith(item.task() + ".")))
                .count();
        limit(at.equals(ref) ? "loop" : "loop of jobs", ref, active, spec.fanOut().atMost());
      }
    }
  }

  private void limit(String kind, Ref ref, long used, int most) {
    Violation.unless(used <= most, "I8: %s makes its %s use %s of %s", ref, kind, used, most);
    world.note("full " + kind, used == most);
  }

  private int used(String pool) {
    return live.stream()
        .map(ref -> spec(ref).get(TaskOption.POOL))
        .filter(use -> use.name().equals(pool))
        .mapToInt(PoolUse::weight)
        .sum();
  }

  /** Whether the rule could let the task start. Lenient: a skipped task may count as failed. */
  private boolean allows(TriggerRule rule, Ref ref) {
    List<Ref> needs = needs(ref).flatMap(this::items).toList();
    List<Ref> done = needs.stream().filter(ended::containsKey).toList();
    long succeeded = done.stream().filter(need -> hasEnded(need, TaskState.SUCCEEDED)).count();
    long skipped = done.stream().filter(need -> hasEnded(need, TaskState.SKIPPED)).count();
    long tolerated =
        done.stream()
            .filter(need -> hasEnded(need, TaskState.FAILED) && spec(need).get(TaskOption.OPTIONAL))
            .count();
    return (rule.startsEarly() || done.size() == needs.size())
        && switch (rule) {
          case ALL_DONE, ALWAYS, NONE_SKIPPED -> true;
          case ALL_SUCCEEDED ->
              succeeded + skipped + tolerated == done.size()
                  && needs(ref).noneMatch(need -> hasEnded(need, TaskState.SKIPPED));
          case NONE_FAILED -> succeeded + skipped + tolerated == done.size();
          case ANY_FAILED, FIRST_FAILED -> succeeded < done.size() || isStopped(ref);
          case ALL_FAILED -> succeeded == 0;
          case ALL_SKIPPED -> skipped == done.size();
          case ANY_SUCCEEDED, FIRST_SUCCEEDED -> succeeded > 0;
          case FIRST_DONE -> skipped < done.size();
        };
  }

  /**
   * Returns the upstream approval tasks that must succeed before this task runs. The search stops
   * at tasks whose result a user set manually, because their approvals were checked when the result
   * was set.
   */
  private Stream<Ref> guards(Ref ref) {
    return spec(ref).when().rule() != TriggerRule.ALL_SUCCEEDED || marked.contains(ref)
        ? Stream.empty()
        : needs(ref)
            .flatMap(this::items)
            .flatMap(need -> spec(need).isApproval() ? Stream.of(need) : guards(need));
  }

  private void attemptEnded(Ref ref, Outcome outcome) {
    live.remove(ref);
    TaskSpec spec = spec(ref);
    // A job cannot be started if it is deleted, or at its concurrency limit or quota.
    if (spec.startsRun()
        && !outcome.message().matches(".*(is not registered|job full|room in the quota).*")) {
      Violation.unless(
          unclaimed.remove(outcome.values().texts().getOrDefault("run", ""))
              && attempts(ref).size() == 1,
          "started jobs: %s has not started one run: %s",
          ref,
          outcome);
      world.note("started job");
    }
    if (spec.get(TaskOption.STATE).containsKey("n") && outcome.state() == AttemptState.SUCCEEDED) {
      checkCounter(ref, counter(outcome.values().texts()));
    }
    world.note(
        "lost with state",
        !spec.get(TaskOption.STATE).isEmpty() && outcome.state() == AttemptState.LOST);
    ExitCodes codes = spec.get(TaskOption.EXIT_CODES);
    boolean skips = codes.skip().contains(outcome.exitCode());
    if ((skips || codes.noRetry().contains(outcome.exitCode()))
        && outcome.state() == AttemptState.FAILED
        && !isStopped(ref)) {
      Run run = history.run(ref.run());
      Violation.unless(
          run.task(run.spec().indexOf(ref.task())).state()
              == (skips ? TaskState.SKIPPED : TaskState.FAILED),
          "I6: %s ignores its exit code",
          ref);
      world.note(skips ? "skip code" : "no-retry code");
    }
  }

  /**
   * The copy of the state that a backfill works on is not modelled. It must not affect the job's.
   */
  private void checkCounter(Ref ref, long written) {
    Run run = history.run(ref.run());
    if (!history.state().level().has(Feature.RECOVERY) || !RunMetadata.hasBackfillState(run)) {
      long expected = counters.merge(new StateKey(run.spec().name(), ref.task()), 1L, Long::sum);
      Violation.unless(
          written == expected, "task state: %s wrote %s, not %s", ref, written, expected);
      world.note("state updated", expected > 1);
    }
  }

  private void taskEnded(Ref ref, TaskState state) {
    ended.put(ref, state);
    TaskSpec spec = spec(ref);
    boolean succeeded = state == TaskState.SUCCEEDED;
    Run run = history.run(ref.run());
    // The recovery model checks the approvals that a retry reuses.
    if (spec.isApproval() && Reuse.successOf(run, run.spec().indexOf(ref.task())).isEmpty()) {
      AnswerApproval answer = answers.get(ref);
      boolean maySucceed =
          answer != null
              ? answer.approved()
              : stopped.contains(ref) && spec.get(TaskOption.ON_TIMEOUT) == OnTimeout.SUCCEED;
      boolean mayEnd =
          answer != null || stopped.contains(ref) || isStopped(ref) || attempts(ref).isEmpty();
      Violation.unless(
          succeeded ? maySucceed : mayEnd, "approvals: %s is %s without cause", ref, state);
    }
    long successes =
        attempts(ref).stream().filter(each -> each.state() == AttemptState.SUCCEEDED).count();
    Violation.unless(
        successes <= Math.max(1, spec.get(TaskOption.REPEAT).atMost()),
        "I6: %s repeats too often",
        ref);
    world.note("repeat", successes > 1);
    world.note("delay", successes > 0 && spec.action() instanceof Action.Delay);
    world.note("optional failure", state == TaskState.FAILED && spec.get(TaskOption.OPTIONAL));
  }

  private static long counter(Map<String, String> values) {
    return Long.parseLong(values.getOrDefault("n", "0"));
  }

  private boolean hasEnded(Ref ref, TaskState state) {
    return ended.get(ref) == state;
  }

  private boolean isStopped(Ref ref) {
    return history.run(ref.run()).stop().requested();
  }

  private Stream<Ref> needs(Ref ref) {
    return spec(ref).needs().stream().map(ref::to);
  }

  /**
   * Returns a loop's items. Any other task counts as itself, as do an empty loop and a repeated
   * job.
   */
  private Stream<Ref> items(Ref ref) {
    TaskSpec spec = spec(ref);
    boolean hasItems =
        spec.fanOut().standsForOthers(ref.task()) && !spec.isRound() && !spec.needs().isEmpty();
    return hasItems ? needs(ref) : Stream.of(ref);
  }

  private Ref ref(RunId run, int task) {
    return new Ref(run, history.run(run).taskSpec(task).name());
  }

  private TaskSpec spec(Ref ref) {
    Run run = history.run(ref.run());
    return run.taskSpec(run.spec().indexOf(ref.task()));
  }

  private List<Attempt> attempts(Ref ref) {
    Run run = history.run(ref.run());
    return run.task(run.spec().indexOf(ref.task())).attempts();
  }
}
