package dev.signalbox.core.state;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.reason.Reason;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.ChildTask;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A test driver that applies one command per log entry to a state, and retains ended runs. */
final class Story {
  static final long START_MS = 1_000_000;
  static final WorkerId WORKER = new WorkerId("w1");

  final State state;
  final Map<RunId, Run> ended = new LinkedHashMap<>();
  long index;
  long nowMs = START_MS;

  Story() {
    this(FeatureLevel.CURRENT);
  }

  Story(FeatureLevel level) {
    this(new State(level));
  }

  Story(State state) {
    this.state = state;
  }

  static Story withSlots(int slots) {
    return withSlots(slots, FeatureLevel.CURRENT);
  }

  static Story withSlots(int slots, FeatureLevel level) {
    Story story = new Story(level);
    story.apply(new QueueCommand.RegisterWorker(WORKER, slots));
    return story;
  }

  static TaskSpec task(String name, String... needs) {
    return TaskSpec.of(name, new Action.Fake("succeed")).withNeeds(needs);
  }

  static Outcome outcome(AttemptState state) {
    return switch (state) {
      case SUCCEEDED -> Outcome.exited(0);
      case FAILED -> Outcome.exited(1);
      case LOST -> Outcome.lost("gone");
      case CANCELLED -> new Outcome(AttemptState.CANCELLED, -1, 15, "");
      case TIMED_OUT -> new Outcome(AttemptState.TIMED_OUT, -1, 15, "");
      case ASSIGNED, RUNNING -> throw new IllegalArgumentException("not an end");
    };
  }

  /** Applies a command. A fill command is followed by the leader's assignments, in one decision. */
  Decision apply(Command command) {
    if (!(command instanceof AttemptCommand.Fill fill)) {
      return applyAlone(command);
    }
    var all = new Decision.Accepted(new ArrayList<>(), new ArrayList<>(), null, new ArrayList<>());
    AssignmentPlanner.assignAll(
        state,
        fill,
        each -> {
          var one = (Decision.Accepted) applyAlone(each);
          all.events().addAll(one.events());
          all.effects().addAll(one.effects());
          all.ended().addAll(one.ended());
        });
    return all;
  }

  Decision applyAlone(Command command) {
    index++;
    Scenarios.record(state, index, new Entry(nowMs, List.of(command)), false);
    Decision decision = state.apply(index, nowMs, command);
    if (decision instanceof Decision.Accepted accepted) {
      accepted.ended().forEach(run -> ended.put(run.id(), run));
    }
    return decision;
  }

  Decision.Accepted accept(Command command) {
    Decision decision = apply(command);
    if (decision instanceof Decision.Accepted accepted) {
      return accepted;
    }
    throw new AssertionError(command + " gives " + decision);
  }

  /** Applies a command that must be rejected, and returns the reason. */
  Decision.Reason reject(Command command) {
    Decision decision = apply(command);
    if (decision instanceof Decision.Rejected rejected) {
      return rejected.reason();
    }
    throw new AssertionError(command + " gives " + decision);
  }

  static JobDefinition definition(String name, TaskSpec... tasks) {
    JobSpec spec = JobSpec.of(name, tasks);
    return new JobDefinition(spec, 0, "name: " + name + " # " + tasks.length, "");
  }

  /** Registers a job, replacing any current version. */
  Decision.Accepted registerJobs(JobDefinition definition) {
    String name = definition.spec().name();
    int version = state.jobs().get(name).map(job -> job.latest().number()).orElse(0);
    JobChange change = new JobChange(name, version, definition);
    return accept(new RegistryCommand.ChangeJobs(List.of(change), "ann"));
  }

  /** Submits a run of a registered job. */
  RunId submit(String job) {
    RegisteredJob registeredJob = state.jobs().get(job).orElseThrow();
    Origin origin = Origin.ofVersion(registeredJob.latest().number());
    return submit(Submission.of(registeredJob.spec()).withOrigin(origin));
  }

  RunId submit(TaskSpec... tasks) {
    return submit(Submission.of(JobSpec.of("job", tasks)));
  }

  RunId submit(Submission submission) {
    Decision.Accepted accepted = accept(new RunCommand.SubmitRun(submission));
    if (accepted.run() == null) {
      throw new AssertionError("a submission gives a run");
    }
    return accepted.run().id();
  }

  /** Returns the run, whether it is live or has ended. */
  Run run(RunId id) {
    Run run = state.run(id).orElseGet(() -> ended.get(id));
    if (run == null) {
      throw new AssertionError("there is no " + id);
    }
    return run;
  }

  Attempt attempt(RunId id, int task) {
    return run(id).task(task).last().orElseThrow();
  }

  AttemptKey key(RunId id, int task) {
    return run(id).key(task, attempt(id, task));
  }

  Decision.Accepted assign(RunId id, int task) {
    return accept(assignment(id, task));
  }

  AttemptCommand.AssignAttempt assignment(RunId id, int task) {
    int number = run(id).task(task).attempts().size() + 1;
    return new AttemptCommand.AssignAttempt(id, task, number, WORKER);
  }

  Decision.Accepted started(RunId id, int task) {
    return accept(new AttemptCommand.ReportStarted(key(id, task), nowMs));
  }

  Decision.Accepted ended(RunId id, int task, AttemptState end) {
    return accept(new AttemptCommand.ReportEnded(key(id, task), outcome(end), 0, 0));
  }

  /** Assigns, starts and ends one attempt. */
  void attempt(RunId id, int task, AttemptState end) {
    assign(id, task);
    started(id, task);
    ended(id, task, end);
  }

  Decision.Accepted cancel(RunId id) {
    return accept(new RunCommand.CancelRun(id, StopCause.CANCEL, "enough"));
  }

  /** Advances the clock, and applies the leader's {@code PassTime} command. */
  Decision.Accepted pass(long ms) {
    nowMs += ms;
    return accept(new ClusterCommand.PassTime());
  }

  /** The states of the run's tasks, as in {@code a=SUCCEEDED b=SKIPPED}. */
  String tasks(RunId id) {
    Run run = run(id);
    List<String> words = new ArrayList<>();
    for (int task = 0; task < run.tasks().size(); task++) {
      words.add(run.taskSpec(task).name() + "=" + run.task(task).state());
    }
    return String.join(" ", words);
  }

  /** What a run waits for; nothing if it is not live. */
  List<Reason> why(RunId id) {
    return state.run(id).map(run -> Reasons.of(state, run, _ -> true)).orElse(List.of());
  }

  /** The pending instructions to workers, for all live attempts. */
  static List<Effect> due(State state) {
    return state.workers().stream()
        .flatMap(worker -> state.dueEffects(worker.id()).stream())
        .toList();
  }

  static Command failedChild(AttemptKey key) {
    return new AttemptCommand.ReportChildren(
        key,
        List.of(new ChildTask("orders", "model", TaskState.FAILED, 1, 5, 7, "ab", "no table")));
  }
}
