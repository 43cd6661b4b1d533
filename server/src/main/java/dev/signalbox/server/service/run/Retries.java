package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.RetryOptions;
import dev.signalbox.api.v1.RetryPlan;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Origin.Scope;
import dev.signalbox.core.run.Rerun;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.job.SubmissionRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a request to do an ended run's work again. Lives for one request. */
final class Retries {
  private final RunRequest request;
  private final RetryOptions options;
  private final Function<String, Run> runs;
  private final Run before;

  /**
   * @param runs finds a run with its assets, or refuses
   */
  Retries(RunRequest request, Function<String, Run> runs) {
    this.request = request;
    this.options = request.getRetryOptions();
    this.runs = runs;
    this.before = runs.apply(request.getRetry());
  }

  /**
   * What the new run is made of.
   *
   * @throws ServiceException SB-SPEC-400 with what is wrong
   */
  Submission submission(Caller caller, JobRegistry jobs, SubmissionRules rules) {
    check();
    int version = before.submission().origin().version();
    Optional<RegisteredJob> kept = version > 0 ? jobs.get(before.spec().name()) : Optional.empty();
    JobSpec job = job();

    Map<String, String> params =
        new TreeMap<>(Parameters.withoutVariables(before.submission().params()));
    if (isWhole()) {
      params.keySet().removeIf(Parameters::isOfTask);
    } else {
      params.putAll(Rerun.handedOn(before, job));
    }
    Schedule schedule = kept.map(RegisteredJob::schedule).orElse(Schedule.NONE);
    params.putAll(RunWindows.ofNamedTick(request.getParamsMap(), schedule));
    Parameters.problem(isWhole() ? job : before.spec(), params)
        .ifPresent(
            problem -> {
              throw refused("params", problem);
            });

    // Limits are about what runs beside it now.
    JobSpec limited = kept.map(now -> job.withLimits(now.spec().limits())).orElse(job);
    RunRequest again = request.toBuilder().clearParams().putAllParams(params).build();
    return SpecConversion.retry(again, limited, before.submission().priority(), rules)
        .withOrigin(new Origin(version, before.id(), 0, scope(job), note(caller)));
  }

  RetryPlan plan() {
    check();
    JobSpec job = job();
    List<String> names = job.tasks().stream().map(TaskSpec::name).toList();
    // Only a retry of the unfinished tasks keeps generated tasks. The others generate them again.
    Set<String> again =
        request.getUnfinished() ? Set.copyOf(names) : Rerun.named(before.spec(), names);
    Stream<TaskSpec> known =
        before.spec().tasks().stream().filter(task -> again.contains(task.name()));
    Stream<TaskSpec> others =
        job.tasks().stream().filter(task -> before.spec().indexOf(task.name()) < 0);
    return RetryPlan.newBuilder()
        .addAllTasks(workNames(Stream.concat(known, others)))
        .addAllLeftOut(workNames(Rerun.leftOut(before, job).stream()))
        .build();
  }

  private static List<String> workNames(Stream<TaskSpec> tasks) {
    return tasks.filter(task -> !task.standsForOthers()).map(TaskSpec::name).toList();
  }

  private JobSpec job() {
    return isWhole() ? whole() : request.getUnfinished() ? unfinished() : chosen();
  }

  /** The queue of the run that is retried, unless the new run has another name. */
  String queue() {
    return request.getName().isEmpty() ? before.spec().queue() : "";
  }

  private void check() {
    String run = "run " + before.id();
    if (request.hasSpec() || request.hasDocument() || !request.getJob().isEmpty()) {
      throw refused("retry", run + " defines what runs; omit the other job fields");
    }
    if (!before.state().terminal()) {
      throw refused("retry", run + " has not ended: wait for it, or cancel it first");
    }
    if (before.spec().tasks().stream().anyMatch(TaskSpec::input)) {
      throw refused("retry", run + " had an input, which is not stored, so it cannot be retried");
    }
    if (request.getUnfinished() && options.getTasksCount() > 0) {
      throw refused("tasks", "retry either these tasks or all failed tasks, not both");
    }
    if (options.getDownstream() && options.getTasksCount() == 0) {
      throw refused("downstream", "name the tasks whose downstream tasks should run");
    }
    if (options.getDoneCount() > 0 && !request.getUnfinished()) {
      throw refused("done", "it applies only to a retry of the failed tasks");
    }
  }

  private boolean isWhole() {
    return !request.getUnfinished() && options.getTasksCount() == 0;
  }

  /** All tasks, also if the run itself did only some of an earlier one's. */
  private JobSpec whole() {
    Submission first = before.submission();
    while (first.origin().scope() != Scope.WHOLE) {
      first = runs.apply(String.valueOf(first.origin().retried())).submission();
    }
    return before.submission().spec().withTasks(first.spec().tasks());
  }

  private JobSpec unfinished() {
    requireKnown("done", options.getDoneList(), before.spec());
    JobSpec job =
        Rerun.unfinished(before)
            .orElseThrow(
                () -> refused("unfinished", "every task of run " + before.id() + " has succeeded"));

    if (request.getParamsCount() > 0 && hasMadeTasks(job)) {
      throw refused(
          "params",
          "some tasks were generated from the old values; retry the whole run, or name tasks");
    }
    return Rerun.withDone(job, options.getDoneList());
  }

  private JobSpec chosen() {
    JobSpec submitted = before.submission().spec();
    if (hasMadeTasks(submitted)) {
      throw refused(
          "tasks", "run " + before.id() + " was a partial retry; name the run that it retried");
    }
    requireKnown("tasks", options.getTasksList(), submitted);
    return Rerun.only(before, options.getTasksList(), options.getDownstream());
  }

  private static boolean hasMadeTasks(JobSpec job) {
    return job.tasks().stream().anyMatch(TaskSpec::standsForOthers);
  }

  private void requireKnown(String path, List<String> names, JobSpec job) {
    for (String name : names) {
      if (job.indexOf(name) < 0 && Rerun.named(job, List.of(name)).isEmpty()) {
        List<String> known = job.tasks().stream().map(TaskSpec::name).toList();
        throw refused(
            path,
            before.spec().indexOf(name) >= 0
                ? name + " was generated while the job ran; name the task that generated it"
                : "run "
                    + before.id()
                    + " has no task "
                    + Quoting.quote(name)
                    + Nearest.sentence(name, known));
      }
    }
  }

  private Scope scope(JobSpec job) {
    if (isWhole()) {
      return Scope.WHOLE;
    }
    boolean completes = request.getUnfinished() || Rerun.completes(before, job);
    return completes && before.submission().origin().scope() != Scope.PART
        ? Scope.REST
        : Scope.PART;
  }

  private String note(Caller caller) {
    StringBuilder note = new StringBuilder();
    if (!isWhole()) {
      note.append(request.getUnfinished() ? "(what failed" : "(")
          .append(String.join(", ", options.getTasksList()))
          .append(options.getDownstream() ? " and what follows" : "")
          .append(options.getDoneCount() > 0 ? "; done by hand: " : "")
          .append(String.join(", ", options.getDoneList()))
          .append(") ");
    }
    return Bounds.message(
        note + RunControl.by(Roles.author(caller, options.getAuthor()), options.getReason()));
  }

  private static ServiceException refused(String path, String why) {
    return ApiErrors.badSpec(List.of(new SpecCheck.Problem(path, why)));
  }
}
