package dev.signalbox.sim;

import dev.signalbox.core.approval.AnswerApproval;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ExitCodes;
import dev.signalbox.core.job.OnTimeout;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.taskstate.SetTaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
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

  private final Function<RunId, Run> runs;
  private final Set<String> cases = new TreeSet<>();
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

  FlowRules(Function<RunId, Run> runs) {
    this.runs = runs;
  }

  /** The situations that have occurred, so that tests can verify coverage. */
  Set<String> cases() {
    return cases;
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
          "approval",
          answer,
          " is lost");
      cases.add(answer.approved() ? "approved" : "rejected");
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
      note(
          "mark refused",
          decision instanceof Decision.Rejected rejected && rejected.detail().contains("bypass"));
      return;
    }
    if (command instanceof QueueCommand.SetPool set) {
      pools.put(set.name(), set.slots());
      note("pool shrunk below its use", used(set.name()) > set.slots());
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
          "approval",
          mark,
          " bypasses one");
      marked.add(ref);
    }
    for (Event event : accepted.events()) {
      if (event instanceof Event.OfRun(RunEvent ofRun)) {
        happened(ofRun, command);
      }
    }
    Violation.unless(unclaimed.isEmpty(), "started jobs", "no task has started ", unclaimed);
  }

  private void answered(AnswerApproval answer, boolean accepted) {
    Ref ref = new Ref(answer.run(), answer.task());

    boolean open = spec(ref).isApproval() && live.contains(ref) && !stopped.contains(ref);
    Violation.unless(accepted == open, "approval", answer, open ? " is refused" : " is accepted");
    if (accepted) {
      answers.put(ref, answer);
      note("answered after a lost worker", attempts(ref).size() > 1);
    }
  }

  private void happened(RunEvent event, Command command) {
    switch (event) {
      case RunEvent.RunSubmitted _ when !(command instanceof RunCommand.SubmitRun) ->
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
      Violation.unless(allows(rule, ref), "I6", ref, " starts against its rule ", rule);
      cases.add(rule.word());
    }
    Violation.unless(
        guards(ref).allMatch(guard -> hasEnded(guard, TaskState.SUCCEEDED)),
        "approval",
        ref,
        " starts unapproved");
    note("started after an approval", guards(ref).findAny().isPresent());
    List<String> setups = spec.get(TaskOption.TEARS_DOWN);
    if (!setups.isEmpty()) {
      Violation.unless(
          setups.stream()
              .flatMap(name -> items(ref.to(spec.sibling(name))))
              .anyMatch(setup -> hasEnded(setup, TaskState.SUCCEEDED)),
          "I6",
          ref,
          " has nothing to tear down");
      cases.add("teardown");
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
                            && spec(other).action() instanceof Action.Fake)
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
    Violation.unless(used <= most, "I8", ref, " makes its ", kind, " use ", used, " of ", most);
    note("full " + kind, used == most);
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
    if (spec.startsRun()) {
      Violation.unless(
          unclaimed.remove(outcome.values().texts().getOrDefault("run", ""))
              && attempts(ref).size() == 1,
          "started jobs",
          ref,
          " has not started one run: ",
          outcome);
      cases.add("started job");
    }
    if (!spec.get(TaskOption.STATE).isEmpty() && outcome.state() == AttemptState.SUCCEEDED) {
      long expected =
          counters.merge(
              new StateKey(runs.apply(ref.run()).spec().name(), ref.task()), 1L, Long::sum);
      Violation.unless(
          counter(outcome.values().texts()) == expected,
          "task state",
          ref,
          " wrote ",
          outcome.values(),
          ", not ",
          expected);
      note("state updated", expected > 1);
    }
    note(
        "lost with state",
        !spec.get(TaskOption.STATE).isEmpty() && outcome.state() == AttemptState.LOST);
    ExitCodes codes = spec.get(TaskOption.EXIT_CODES);
    boolean skips = codes.skip().contains(outcome.exitCode());
    if ((skips || codes.noRetry().contains(outcome.exitCode())) && !isStopped(ref)) {
      Run run = runs.apply(ref.run());
      Violation.unless(
          run.task(run.spec().indexOf(ref.task())).state()
              == (skips ? TaskState.SKIPPED : TaskState.FAILED),
          "I6",
          ref,
          " ignores its exit code");
      cases.add(skips ? "skip code" : "no-retry code");
    }
  }

  private void taskEnded(Ref ref, TaskState state) {
    ended.put(ref, state);
    TaskSpec spec = spec(ref);
    boolean succeeded = state == TaskState.SUCCEEDED;
    if (spec.isApproval()) {
      AnswerApproval answer = answers.get(ref);
      boolean maySucceed =
          answer != null
              ? answer.approved()
              : stopped.contains(ref) && spec.get(TaskOption.ON_TIMEOUT) == OnTimeout.SUCCEED;
      boolean mayEnd =
          answer != null || stopped.contains(ref) || isStopped(ref) || attempts(ref).isEmpty();
      Violation.unless(
          succeeded ? maySucceed : mayEnd, "approval", ref, " is ", state, " without cause");
    }
    long successes =
        attempts(ref).stream().filter(each -> each.state() == AttemptState.SUCCEEDED).count();
    Violation.unless(
        successes <= Math.max(1, spec.get(TaskOption.REPEAT).atMost()),
        "I6",
        ref,
        " repeats too often");
    note("repeat", successes > 1);
    note("delay", successes > 0 && spec.action() instanceof Action.Delay);
    note("optional failure", state == TaskState.FAILED && spec.get(TaskOption.OPTIONAL));
  }

  private static long counter(Map<String, String> values) {
    return Long.parseLong(values.getOrDefault("n", "0"));
  }

  private void note(String name, boolean occurred) {
    if (occurred) {
      cases.add(name);
    }
  }

  private boolean hasEnded(Ref ref, TaskState state) {
    return ended.get(ref) == state;
  }

  private boolean isStopped(Ref ref) {
    return runs.apply(ref.run()).stop().requested();
  }

  private Stream<Ref> needs(Ref ref) {
    return spec(ref).needs().stream().map(ref::to);
  }

  /** Returns a loop task's per-item tasks, or the task itself if it is not a loop. */
  private Stream<Ref> items(Ref ref) {
    return spec(ref).fanOut().standsForOthers(ref.task()) ? needs(ref) : Stream.of(ref);
  }

  private Ref ref(RunId run, int task) {
    return new Ref(run, runs.apply(run).taskSpec(task).name());
  }

  private TaskSpec spec(Ref ref) {
    Run run = runs.apply(ref.run());
    return run.taskSpec(run.spec().indexOf(ref.task()));
  }

  private List<Attempt> attempts(Ref ref) {
    Run run = runs.apply(ref.run());
    return run.task(run.spec().indexOf(ref.task())).attempts();
  }
}
