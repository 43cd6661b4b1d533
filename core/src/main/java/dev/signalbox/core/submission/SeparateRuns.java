package dev.signalbox.core.submission;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RuleSet;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.TraceContext;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the tasks that start another job as a separate run. One log entry assigns the attempt and
 * submits the run, so it starts once.
 */
public final class SeparateRuns {
  private static final String RUN_OUTPUT = "run";

  private SeparateRuns() {}

  /** Starts the job and ends the attempt that was just assigned, without involving a worker. */
  public static void start(
      Step<? extends SubmissionView> step, Run run, int task, Action.DetachedJob call) {
    step.rulesOf(run.id()).attemptStarted(task, step.state().clockMs());
    Outcome outcome = submit(step, run, task, call);
    step.rulesOf(run.id()).attemptEnded(task, outcome.silently(), 0);
  }

  /**
   * Starts the job for the attempt that was just assigned. After a lost worker or a timeout, waits
   * instead for the run that the previous attempt started.
   */
  public static void await(
      Step<? extends SubmissionView> step, Run run, int task, Action.AwaitedJob call) {
    if (!run.task(task).attempts().isEmpty() && awaited(step.state(), run, task).isPresent()) {
      return;
    }
    Outcome outcome = submit(step, run, task, call);
    if (!outcome.values().has(RUN_OUTPUT)) {
      endAttempt(step, run.id(), task, outcome);
    }
  }

  /** The live run that the task has started and waits for. */
  public static Optional<Run> awaited(StateView state, Run run, int task) {
    return state.awaitedBy(new TaskRef(run.id().value(), task));
  }

  /** The run that a failed task has waited for. */
  public static Optional<RunId> failed(Run run, int task) {
    return run.task(task)
        .last()
        .filter(_ -> run.task(task).state() == TaskState.FAILED)
        .filter(_ -> run.taskSpec(task).action() instanceof Action.AwaitedJob)
        .flatMap(attempt -> attempt.values().text(RUN_OUTPUT))
        .flatMap(id -> RunId.parse(id).stream().mapToObj(RunId::new).findFirst());
  }

  /** Ends the task that waits for this finished run, if there is one. */
  public static void ended(Step<? extends SubmissionView> step, Run finished) {
    TaskRef ref = RunMetadata.of(finished).awaitedBy();
    Run run = ref == null ? null : step.state().runs().get(ref.run());
    if (ref == null || run == null) {
      return;
    }
    boolean succeeded = finished.state() == RunState.SUCCEEDED;
    String why =
        "run %s of %s ended as %s%s"
            .formatted(
                finished.id(),
                finished.spec().name(),
                finished.state(),
                finished.message().isEmpty() ? "" : ": " + finished.message());
    Outcome outcome = succeeded ? Outcome.exited(0) : failed(why);
    Task task = run.task(ref.task());
    if (task.live().isPresent()) {
      endAttempt(
          step, run.id(), ref.task(), outcome.with(Map.of(RUN_OUTPUT, finished.id().toString())));
    } else if (!task.state().terminal()) {
      // The waiting task is between attempts. End it now with the finished run's result, or its
      // next attempt would start the job a second time.
      step.rulesOf(run.id())
          .mark(ref.task(), succeeded ? TaskState.SUCCEEDED : TaskState.FAILED, outcome.message());
    }
  }

  private static void endAttempt(
      Step<? extends SubmissionView> step, RunId run, int task, Outcome outcome) {
    step.rulesOf(run).attemptStarted(task, step.state().clockMs());
    step.rulesOf(run).attemptEnded(task, outcome.silently(), 0);
  }

  private static Outcome submit(
      Step<? extends SubmissionView> step, Run run, int task, Action.JobCall call) {
    RegisteredJob job = step.state().jobs().get(call.name()).orElse(null);
    if (job == null) {
      return failed("job " + call.name() + " is not registered; apply it, or correct the name");
    }
    Resolver inputs = step.context().resolver(run, task);
    Map<String, String> params;
    try {
      params = inputs.texts(call.params());
    } catch (ExpressionException e) {
      return failed(e.explanation());
    }
    Submission next = Submission.of(job.spec()).withParams(params).withPriority(job.priority());
    next = job.schedule().isNone() ? next : next.withWindowOf(inputs.values().texts());
    Optional<String> problem = JobParameters.problem(next.spec(), next.params());
    if (problem.isEmpty()) {
      problem = SubmissionCheck.check(next).stream().findFirst().map(Object::toString);
    }
    if (problem.isPresent()) {
      return failed("job " + call.name() + " cannot run with these params: " + problem.get());
    }
    Origin origin =
        Origin.ofVersion(job.latest().number())
            .withImpliedWindow(next.params().size() > params.size())
            .withStartedBy(run.submission().origin().startedBy());
    RunId id = new RunId(step.state().nextRun());
    RuleSet rules = step.state().rules();
    next = RunMetadata.startedBy(run, next.withOrigin(origin), rules);
    if (rules.flow().tracesStartedRuns()) {
      Run assigned = step.state().run(run.id()).orElseThrow();
      next = RunMetadata.traced(next, TraceContext.of(assigned, assigned.liveAttempt(task)));
    }
    next =
        call instanceof Action.AwaitedJob
            ? RunMetadata.awaitedBy(new TaskRef(run.id().value(), task), next)
            : RunMetadata.producingFor(run, task, next, rules);
    if (RunDecisions.submit(step, next) instanceof Decision.Rejected rejected) {
      return failed(rejection(call.name(), rejected));
    }
    return Outcome.exited(0).with(Map.of(RUN_OUTPUT, id.toString()));
  }

  static String rejection(String job, Decision.Rejected rejected) {
    String kind =
        rejected.reason() == Decision.Reason.CODED
            ? ""
            : " (" + rejected.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ")";
    return "job " + job + " was refused" + kind + ": " + rejected.detail();
  }

  private static Outcome failed(String why) {
    return Outcome.failed(ErrorCode.TASK_JOB_FAILED, why);
  }
}
