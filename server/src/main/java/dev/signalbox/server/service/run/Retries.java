package dev.signalbox.server.service.run;

import static dev.signalbox.server.service.run.TaskSelections.rejected;

import dev.signalbox.api.v1.RetryOptions;
import dev.signalbox.api.v1.RetryPlan;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.retry.CopyIds;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.retry.RetryPlanner.Plan;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Origin.Scope;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.value.Values;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.job.Diffs;
import dev.signalbox.server.service.job.SubmissionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads a request to retry a run. Lives for one request. */
final class Retries {
  private final RunRequest request;
  private final RetryOptions options;
  private final RunFinder runs;
  private final Caller caller;
  private final Role role;
  private final TaskSelections selections;
  private final JobRegistry jobs;
  private final Run before;

  /** Empty for an ad hoc run, and if the job was deleted. */
  private final Optional<RegisteredJob> registered;

  /** The submission with the names of its tasks, as {@link RetryPlan} describes them. */
  private record Retry(
      Submission submission, List<String> tasks, List<String> reused, List<String> leftOut) {}

  Retries(RunRequest request, RunFinder runs, Caller caller, Role role) {
    this.request = request;
    this.options = request.getRetryOptions();
    this.runs = runs;
    this.caller = caller;
    this.role = role;
    selections = new TaskSelections(runs.replica(), caller);
    jobs = runs.replica().jobs();
    Run found = runs.found(caller, role, request.getRetry());
    before = options.getLatest() ? found : runs.withAssets(found);
    registered =
        found.submission().origin().version() > 0
            ? jobs.get(found.spec().name())
            : Optional.empty();
  }

  /** The current version of the submission's job; 0 if it has that version, or none. */
  static int newerVersion(Submission submission, JobRegistry jobs) {
    int own = submission.origin().version();
    return jobs.get(submission.spec().name())
        .map(job -> job.latest().number())
        .filter(current -> own > 0 && current != own)
        .orElse(0);
  }

  /**
   * What the new run is made of.
   *
   * @throws ServiceException SB-SPEC-400 with what is wrong
   */
  Submission submission(SubmissionRules rules) {
    return TaskSelections.checkSize(
        CopyIds.inherit(before, withDetails(build(rules).submission())));
  }

  private Submission withDetails(Submission plain) {
    Submission retry =
        options.getLatest()
            ? jobs.withCommit(plain)
            : RunMetadata.withCommit(plain, RunMetadata.of(before).commit());
    return runs.replica().levels().latest().has(Feature.DATASETS)
        ? RunMetadata.repeating(before, retry, runs.replica().levels().latest())
        : retry;
  }

  RetryPlan plan(SubmissionRules rules) {
    Retry retry = build(rules);
    JobSpec job = retry.submission().spec();
    RetryPlan.Builder plan =
        RetryPlan.newBuilder()
            .addAllTasks(retry.tasks())
            .addAllLeftOut(retry.leftOut())
            .addAllReused(retry.reused())
            .setVersion(retry.submission().origin().version())
            .setNewerVersion(newerVersion(retry.submission(), jobs));
    if (options.getLatest()) {
      JobSpec old =
          new RunComparisons(runs, caller).whole(runs.history().withAssets(before)).spec();
      if (!old.equals(job)) {
        plan.addAllDefinition(
            Diffs.of(RunComparisons.definition(old), RunComparisons.definition(job)));
      }
      retry.reused().stream().filter(task -> differs(task, old, job)).forEach(plan::addChanged);
    }
    return plan.build();
  }

  private static boolean differs(String task, JobSpec old, JobSpec now) {
    return old.indexOf(task) >= 0
        && now.indexOf(task) >= 0
        && !written(old, task).equals(written(now, task));
  }

  private static TaskSpec written(JobSpec job, String task) {
    return job.tasks().get(job.indexOf(task)).withNeeds().with(TaskOption.TABLES, DatasetUse.NONE);
  }

  /** The queue that needs no role: that of the job that runs, unless the run gets another name. */
  String queue() {
    JobSpec job = options.getLatest() ? registered.orElseThrow().spec() : before.spec();
    return request.getName().isEmpty() ? job.queue() : "";
  }

  private Retry build(SubmissionRules rules) {
    check();
    if (!isWhole() && !reusesResults()) {
      return ofExpandedTasks(rules);
    }
    JobSpec job = options.getLatest() ? registered.orElseThrow().spec() : wholeJob();
    Map<String, String> params = params(job);
    params.keySet().removeIf(ValueNames::isOutput);
    Submission next = convert(job, job, params, rules);
    if (isWhole()) {
      JobSpec known =
          options.getLatest() || !before.submission().origin().hasWholeJob() ? job : before.spec();
      return new Retry(
          next.withOrigin(origin(job, Scope.WHOLE)),
          workNames(known.tasks().stream()),
          List.of(),
          List.of());
    }
    var selection =
        new Selection(options.getTasksList(), options.getDownstream(), options.getDoneList());
    Plan plan =
        selections.plan(withDetails(next.withOrigin(origin(job, Scope.WHOLE))), chain(), selection);
    if (plan.tasks().isEmpty()
        && options.getDoneCount() == 0
        && before.state() == RunState.SUCCEEDED) {
      throw nothingFailed();
    }
    TaskSelections.requireInputs(
        plan, "run the upstream task again with --task TASK --downstream, or retry the whole run");
    Origin origin = origin(job, plan.leftOut().isEmpty() ? Scope.REST : Scope.PART);
    return new Retry(
        next.withOrigin(origin.withReuse(plan.reuse())),
        plan.tasks(),
        plan.reused(),
        plan.leftOut());
  }

  private void check() {
    String run = "run " + before.id();
    if (request.hasSpec()
        || request.hasDocument()
        || !request.getJob().isEmpty()
        || request.getTasksCount() > 0) {
      throw rejected("retry", run + " defines what runs; omit the other job fields");
    }
    if (!before.state().terminal()) {
      throw rejected("retry", run + " has not ended: wait for it, or cancel it first");
    }
    if (before.spec().tasks().stream().anyMatch(TaskSpec::input)) {
      throw rejected("retry", run + " had an input, which is not stored, so it cannot be retried");
    }
    if (request.getUnfinished() && options.getTasksCount() > 0) {
      throw rejected("tasks", "retry either these tasks or all failed tasks, not both");
    }
    for (String task : options.getTasksList()) {
      if (ChildTasks.find(before, task).isPresent()) {
        throw rejected(
            "tasks",
            task
                + " is a child task; name its dbt task, or use --failed to run the unfinished nodes");
      }
    }
    if (options.getDownstream() && options.getTasksCount() == 0) {
      throw rejected("downstream", "name the tasks whose downstream tasks should run");
    }
    if (options.getDoneCount() > 0 && !request.getUnfinished()) {
      throw rejected("done", "it applies only to a retry of the failed tasks");
    }
    if (options.getLatest()) {
      selections.requireLevel();
      if (registered.isEmpty()) {
        throw rejected(
            "latest",
            run
                + " is not of a registered job, so there is no other version; run the file again, or register the job with signalbox job apply and run it by its name");
      }
    }
  }

  private boolean isWhole() {
    return !request.getUnfinished() && options.getTasksCount() == 0;
  }

  /** Otherwise the retry has to continue with the tasks that the run has expanded. */
  private boolean reusesResults() {
    return options.getLatest()
        || (runs.replica().levels().latest().has(Feature.REUSED_RESULTS)
            && before.submission().origin().hasWholeJob()
            && (!request.getUnfinished() || changedJobs(before, jobs).isEmpty()));
  }

  /** The nested jobs of the run that have another version now, or were deleted. */
  static List<String> changedJobs(Run run, JobRegistry jobs) {
    return run.spec().tasks().stream()
        .flatMap(
            task ->
                task.action() instanceof Action.NestedJob nested && nested.begun()
                    ? Stream.of(nested)
                    : Stream.empty())
        .filter(
            nested ->
                jobs.get(nested.name())
                    .filter(job -> job.latest().number() == nested.version())
                    .isEmpty())
        .map(Action.NestedJob::name)
        .distinct()
        .toList();
  }

  /** The run, and those that it retried back to one that has the whole job. */
  private List<Run> chain() {
    List<Run> chain = new ArrayList<>(List.of(before));
    while (!chain.getLast().submission().origin().hasWholeJob()) {
      RunId earlier = Objects.requireNonNull(chain.getLast().submission().origin().retried());
      Run run =
          runs.history()
              .find(earlier)
              .orElseThrow(
                  () ->
                      rejected(
                          "retry",
                          "run %s has only some tasks of its job, and the others have expired with run %s; retry it with --failed, or run the job again"
                              .formatted(before.id(), earlier)));
      Roles.require(caller, role, run.spec().name());
      chain.add(run);
    }
    return chain;
  }

  private JobSpec wholeJob() {
    return before.submission().spec().withTasks(chain().getLast().submission().spec().tasks());
  }

  /** Those that the run was given, without any that the job no longer declares. */
  private Map<String, String> params(JobSpec job) {
    Map<String, String> params =
        new TreeMap<>(ValueNames.withoutVariables(before.submission().values()).encoded());
    if (options.getLatest()) {
      // The reused results were computed with the old defaults.
      before
          .spec()
          .params()
          .forEach(
              (name, value) -> {
                if (!isWhole() && !value.equals(job.params().getOrDefault(name, value))) {
                  params.putIfAbsent(
                      name, before.submission().effectiveParams().getOrDefault(name, value));
                }
              });
      params.keySet().removeIf(name -> !JobParameters.isAccepted(job, name));
    }
    return params;
  }

  /** Applies the request's overrides, and checks the parameters against {@code declaring}. */
  private Submission convert(
      JobSpec job, JobSpec declaring, Map<String, String> params, SubmissionRules rules) {
    Schedule schedule = registered.map(RegisteredJob::schedule).orElse(Schedule.NONE);
    params.putAll(RunWindows.ofNamedTick(request.getParamsMap(), schedule));
    JobParameters.problem(declaring, Values.of(params).texts())
        .ifPresent(
            problem -> {
              throw rejected("params", problem);
            });
    // Limits are about what runs beside it now.
    JobSpec limited = registered.map(now -> job.withLimits(now.limits())).orElse(job);
    RunRequest again = request.toBuilder().clearParams().putAllParams(params).build();
    return SpecConversion.retry(again, limited, before.submission().priority(), rules);
  }

  private Origin origin(JobSpec job, Scope scope) {
    int version =
        options.getLatest()
            ? registered.orElseThrow().latest().number()
            : before.submission().origin().version();
    boolean ownAssets =
        version > 0 && !Assets.areWhole(jobs.withAssets(Assets.map(job, Assets::reference)));
    if (ownAssets) {
      selections.requireLevel();
    }
    return new Origin(version, before.id(), 0, scope, note()).withOwnAssets(ownAssets);
  }

  private Retry ofExpandedTasks(SubmissionRules rules) {
    if (!PartialRetry.supports(before.spec())) {
      throw rejected(
          "retry",
          "a nested job has changed since run "
              + before.id()
              + "; use --latest or --task, or retry the whole run");
    }
    JobSpec job = request.getUnfinished() ? unfinished() : chosen();
    Map<String, String> params = params(job);
    params.putAll(PartialRetry.outputsFor(before, job).encoded());
    boolean completes = request.getUnfinished() || PartialRetry.completes(before, job);
    Scope scope =
        completes && before.submission().origin().scope() != Scope.PART ? Scope.REST : Scope.PART;
    List<String> names = job.tasks().stream().map(TaskSpec::name).toList();
    // Only a retry of the unfinished tasks keeps generated tasks. The others generate them again.
    Set<String> again =
        request.getUnfinished() ? Set.copyOf(names) : PartialRetry.named(before.spec(), names);
    Stream<TaskSpec> known =
        before.spec().tasks().stream().filter(task -> again.contains(task.name()));
    return new Retry(
        convert(job, before.spec(), params, rules).withOrigin(origin(job, scope)),
        workNames(known),
        List.of(),
        workNames(PartialRetry.leftOut(before, job).stream()));
  }

  private static List<String> workNames(Stream<TaskSpec> tasks) {
    return tasks.filter(task -> !task.standsForOthers()).map(TaskSpec::name).toList();
  }

  private JobSpec unfinished() {
    requireKnown("done", options.getDoneList(), before.spec());
    JobSpec job = PartialRetry.unfinished(before).orElseThrow(this::nothingFailed);
    String advice = "; use --latest or --task, or retry the whole run";
    if (request.getParamsCount() > 0 && hasMadeTasks(job)) {
      throw rejected("params", "some tasks were generated from the old values" + advice);
    }
    Optional<String> decided =
        PartialRetry.staleCondition(before, job, request.getParamsMap().keySet());
    if (decided.isPresent()) {
      throw rejected(
          "params", "task " + decided.get() + " was skipped because of the old values" + advice);
    }
    Optional<String> expanded = PartialRetry.staleExpansion(job);
    if (expanded.isPresent()) {
      throw rejected(
          "unfinished",
          "task " + expanded.get() + " was expanded after a task that runs again" + advice);
    }
    return PartialRetry.withDone(job, options.getDoneList());
  }

  private ServiceException nothingFailed() {
    boolean skipped = before.tasks().stream().anyMatch(task -> task.state() == TaskState.SKIPPED);
    return rejected(
        "unfinished",
        skipped
            ? "no task of run "
                + before.id()
                + " has failed; to run one that was skipped, use --task TASK --downstream"
            : "every task of run " + before.id() + " has succeeded");
  }

  private JobSpec chosen() {
    JobSpec submitted = before.submission().spec();
    if (hasMadeTasks(submitted)) {
      throw rejected(
          "tasks", "run " + before.id() + " was a partial retry; name the run that it retried");
    }
    for (String name : options.getTasksList()) {
      if (before.spec().indexOf(name) >= 0 && submitted.indexOf(name) < 0) {
        throw rejected(
            "tasks", name + " was generated while the job ran; name the task that generated it");
      }
    }
    requireKnown("tasks", options.getTasksList(), submitted);
    return PartialRetry.only(before, options.getTasksList(), options.getDownstream());
  }

  private static boolean hasMadeTasks(JobSpec job) {
    return job.tasks().stream().anyMatch(TaskSpec::standsForOthers);
  }

  private void requireKnown(String path, List<String> names, JobSpec job) {
    TaskSelections.requireKnown(path, names, new TaskGroups(job).names(), "run " + before.id());
  }

  private String note() {
    List<String> parts = new ArrayList<>();
    if (!isWhole()) {
      String tasks =
          request.getUnfinished() ? "what failed" : String.join(", ", options.getTasksList());
      parts.add(tasks + (options.getDownstream() ? " and what follows" : ""));
    }
    if (options.getDoneCount() > 0) {
      parts.add("done by hand: " + String.join(", ", options.getDoneList()));
    }
    if (options.getLatest()) {
      parts.add("latest version");
    }
    String what = parts.isEmpty() ? "" : "(" + String.join("; ", parts) + ") ";
    return Bounds.message(
        what + RunControl.by(Roles.author(caller, options.getAuthor()), options.getReason()));
  }
}
