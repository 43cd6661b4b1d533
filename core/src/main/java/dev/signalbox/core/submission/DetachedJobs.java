package dev.signalbox.core.submission;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a task that starts another job without waiting. One log entry does both, so it runs once.
 */
public final class DetachedJobs {
  private DetachedJobs() {}

  /** Starts the job and ends the attempt that was just assigned, without involving a worker. */
  public static void start(
      Step<? extends SubmissionView> step, Run run, int task, Action.DetachedJob call) {
    step.rulesOf(run.id()).attemptStarted(task, step.state().clockMs());
    Outcome outcome;
    try {
      outcome = submit(step, run, task, call);
    } catch (ExpressionException e) {
      outcome = failed(e.explanation());
    }
    step.rulesOf(run.id()).attemptEnded(task, outcome.silently(), 0);
  }

  private static Outcome submit(
      Step<? extends SubmissionView> step, Run run, int task, Action.DetachedJob call)
      throws ExpressionException {
    RegisteredJob job = step.state().jobs().get(call.name()).orElse(null);
    if (job == null) {
      return failed("job " + call.name() + " is not registered; apply it, or correct the name");
    }
    Resolver inputs = step.context().resolver(run, task);
    Map<String, String> params = inputs.texts(call.params());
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
    FeatureLevel level = step.state().level();
    next = RunMetadata.startedBy(run, next.withOrigin(origin), level);
    if (RunDecisions.submit(step, RunMetadata.producingFor(run, task, next, level))
        instanceof Decision.Rejected rejected) {
      return failed(refusal(call.name(), rejected));
    }
    return Outcome.exited(0).with(Map.of("run", id.toString()));
  }

  static String refusal(String job, Decision.Rejected rejected) {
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
