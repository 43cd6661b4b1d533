package dev.signalbox.server.service.run;

import static dev.signalbox.server.service.run.TaskSelections.rejected;

import dev.signalbox.api.v1.RetryOptions;
import dev.signalbox.api.v1.RetryPlan;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.dataset.trigger.RunStarts;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskRenames;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobRenames;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.retry.ChildTaskRetry;
import dev.signalbox.core.retry.InheritedCheckpoints;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.RetryFamily;
import dev.signalbox.core.retry.RetryPlanner.Plan;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Origin.Scope;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.value.Values;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.LaterRuns;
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

/** Converts one retry request into a submission. */
final class Retries {
  private final RunRequest request;
  private final RetryOptions options;
  private final RunFinder runs;
  private final Caller caller;
  private final Role role;
  private final TaskSelections selections;
  private final JobRegistry jobs;
  private final Run before;

  /** Empty for an ad hoc run, or if the job was deleted. */
  private final Optional<RegisteredJob> registered;

  private final LaterRuns later;
  private final ChildTaskRetry nodes;

  /** The submission with the names of its tasks, as {@link RetryPlan} describes them. */
  private record Retry(
      Submission submission,
      List<String> tasks,
      List<String> reused,
      List<String> changed,
      List<String> leftOut) {}

  Retries(RunRequest request, RunService reads, Caller caller, Role role) {
    this.request = request;
    this.options = request.getRetryOptions();
    this.runs = reads.runs();
    this.later = reads.later();
    this.caller = caller;
    this.role = role;
    selections = new TaskSelections(runs.replica(), caller, role);
    jobs = runs.replica().jobs();
    Run found = runs.found(caller, role, request.getRetry());
    before =
        runs.replica().levels().withRules(options.getLatest() ? found : runs.withAssets(found));
    nodes = ChildTaskRetry.of(before, options.getTasksList(), options.getDownstream());
    registered =
        found.submission().origin().version() > 0
            ? jobs.get(jobs.currentName(found.spec().name()))
            : Optional.empty();
  }

  /** The job's current version; 0 if the submission already has that version, or has none. */
  static int newerVersion(Submission submission, JobRegistry jobs) {
    int own = submission.origin().version();
    return jobs.get(jobs.currentName(submission.spec().name()))
        .map(job -> job.latest().number())
        .filter(current -> own > 0 && current != own)
        .orElse(0);
  }

  Submission submission(SubmissionRules rules) {
    return TaskSelections.checkSize(build(rules).submission());
  }

  private Submission withDetails(Submission plain) {
    Submission retry =
        options.getLatest()
            ? jobs.withCommit(plain)
            : RunMetadata.withCommit(plain, RunMetadata.of(before).commit());
    return runs.replica().levels().active().has(Feature.DATASETS)
        ? RunMetadata.repeating(
            before, retry, LevelRules.at(runs.replica().levels().active()).common())
        : retry;
  }

  RetryPlan plan(SubmissionRules rules) {
    Retry retry = build(rules);
    JobSpec job = retry.submission().spec();
    Submission prepared =
        runs.replica().read(state -> RunStarts.prepare(state, retry.submission()));
    RetryPlan.Builder plan =
        RetryPlan.newBuilder()
            .addAllTasks(retry.tasks())
            .addAllLeftOut(retry.leftOut())
            .addAllReused(retry.reused())
            .addAllWarnings(prepared.origin().details().carryover().warnings())
            .setVersion(retry.submission().origin().version())
            .setNewerVersion(newerVersion(retry.submission(), jobs));
    Reuse reuse = retry.submission().origin().reuse();
    if (reuse != null && nodes.chosen().isEmpty()) {
      Run base =
          Optional.ofNullable(prepared.origin().details().carryover().base())
              .flatMap(runs.history()::find)
              .orElse(before);
      plan.addAllWarnings(ChildTaskRetry.resumed(base, reuse));
      plan.addAllWarnings(InheritedCheckpoints.dropped(base, reuse));
    }
    JobSpec old =
        options.getLatest()
            ? new RunComparisons(runs, caller).whole(runs.history().withAssets(before)).spec()
            : job;
    if (!old.equals(job)) {
      plan.addAllDefinition(
          Diffs.of(RunComparisons.definition(old), RunComparisons.definition(job)));
    }
    Set<String> changed = Set.copyOf(retry.changed());
    retry.reused().stream()
        .filter(task -> changed.contains(task) || differs(task, old, job))
        .forEach(plan::addChanged);
    return plan.build();
  }

  private static boolean differs(String task, JobSpec old, JobSpec now) {
    return old.indexOf(task) >= 0
        && now.indexOf(task) >= 0
        && !written(old, task).equals(written(now, task));
  }

  private static TaskSpec written(JobSpec job, String task) {
    return job.tasks()
        .get(job.indexOf(task))
        .withNeeds()
        .with(TaskOption.TABLES, DatasetUse.NONE)
        .with(TaskOption.WRITES, List.of())
        .unmarked();
  }

  /**
   * The queue that the retry may use without a role check, because the job was already authorized
   * for it. Empty if the request gives the run another name.
   */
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
    Submission whole = withDetails(next.withOrigin(origin(job, Scope.WHOLE)));
    String owner =
        whole.origin().version() == before.submission().origin().version()
            ? "run " + before.id()
            : "version " + whole.origin().version() + " of job " + job.name();
    PlannedRetry planned =
        selections.plan(whole, family(isWhole() ? List.of(before) : chain()), selection(), owner);
    planned = new RepairedWork(before, runs, later).addWarnings(planned);
    planned = registered.isEmpty() ? planned : OlderData.addWarning(planned, before, later);
    if (isWhole()) {
      JobSpec known =
          options.getLatest() || !before.submission().origin().hasWholeJob() ? job : before.spec();
      return new Retry(
          planned.submission(), workNames(known.tasks().stream()), List.of(), List.of(), List.of());
    }
    Plan plan = planned.plan();
    if (plan.tasks().isEmpty()
        && options.getDoneCount() == 0
        && before.state() == RunState.SUCCEEDED) {
      throw TaskSelections.nothingFailed(before);
    }
    TaskSelections.requireInputs(
        plan, "run the upstream task again with --task TASK --downstream, or retry the whole run");
    return new Retry(
        nodes.addTo(planned.submission()),
        nodes.inPlaceOfTask(plan.tasks()),
        plan.reused(),
        planned.changed(),
        plan.leftOut());
  }

  private Selection selection() {
    return isWhole()
        ? Selection.ALL
        : new Selection(
            nodes.chosen().isEmpty() ? options.getTasksList() : nodes.tasks(),
            options.getDownstream(),
            options.getDoneList());
  }

  /** A resent request stops at the run that it already created, so that its plan is the same. */
  private RetryFamily family(List<Run> chain) {
    String id = request.getRequestId();
    return new RetryFamily(
        chain,
        later.family(before).stream()
            .takeWhile(run -> id.isEmpty() || !id.equals(run.submission().requestId()))
            .toList());
  }

  private void check() {
    String run = "run " + before.id();
    if (request.hasSpec()
        || request.hasDocument()
        || !request.getJob().isEmpty()
        || request.getTasksCount() > 0
        || !request.getFromRun().isEmpty()) {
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
    checkNodes();
    if (options.getDownstream() && options.getTasksCount() == 0) {
      throw rejected("downstream", "name the tasks whose downstream tasks should run");
    }
    if (!request.getUnfinished() && !options.getTasksList().containsAll(options.getDoneList())) {
      throw rejected(
          "done", "it applies only to a retry of the failed tasks, or to the tasks that are named");
    }
    checkVersion(run);
  }

  private void checkNodes() {
    if (nodes.chosen().isEmpty()) {
      return;
    }
    if (nodes.chosen().size() < options.getTasksCount()
        || nodes.tasks().size() > 1
        || options.getDoneCount() > 0) {
      throw rejected("tasks", "name either nodes of one dbt task, or whole tasks");
    }
    if (!reusesResults() || !nodes.isPossible(runs.replica().levels().active())) {
      throw rejected(
          "tasks",
          "this run cannot repeat single nodes or steps; name their task, or use --failed");
    }
  }

  private void checkVersion(String run) {
    if (!options.getLatest()
        && registered
            .filter(job -> JobRenames.usesOldState(before.spec(), new TaskRenames(job.spec())))
            .isPresent()) {
      throw rejected(
          "retry",
          "a task of " + run + " was renamed together with its state; retry with --latest");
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

  /** Whether to resubmit the whole job and reuse earlier results, not just the selected tasks. */
  private boolean reusesResults() {
    return options.getLatest()
        || (runs.replica().levels().active().has(Feature.REUSED_RESULTS)
            && before.submission().origin().hasWholeJob()
            && (!request.getUnfinished() || changedJobs(before, jobs).isEmpty()));
  }

  /** The nested jobs of the run that have another version now, or were deleted. */
  static List<String> changedJobs(Run run, JobRegistry jobs) {
    return run.spec().tasks().stream()
        .flatMap(
            task ->
                task.action() instanceof Action.NestedJob nested
                        && nested.begun()
                        && !task.callsInlineJob()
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

  /** The run and the runs that it retried, back to one that contains the whole job. */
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
      chain.add(runs.replica().levels().withRules(run));
    }
    return chain;
  }

  private JobSpec wholeJob() {
    return before.submission().spec().withTasks(chain().getLast().submission().spec().tasks());
  }

  /** The original run's parameters, without those that the job no longer declares. */
  private Map<String, String> params(JobSpec job) {
    Map<String, String> params =
        new TreeMap<>(ValueNames.withoutVariables(before.submission().values()).encoded());
    if (options.getLatest()) {
      // Keep the old parameter defaults, because the reused results were computed with them.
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
    // Use the job's current limits, because the retry runs alongside current runs.
    JobSpec limited =
        registered
            .map(now -> job.as(now.name(), job.queue(), job.timeoutMs()).withLimits(now.limits()))
            .orElse(job);
    RunRequest again = request.toBuilder().clearParams().putAllParams(params).build();
    return SpecConversion.retry(again, limited, before.submission().priority(), rules);
  }

  private Origin origin(JobSpec job, Scope scope) {
    int own =
        options.getLatest()
            ? registered.orElseThrow().latest().number()
            : before.submission().origin().version();
    // A renamed run must not use the job's identity or stored values, or count as its success.
    String name = registered.map(RegisteredJob::name).orElse(before.spec().name());
    int version = request.getName().isEmpty() || request.getName().equals(name) ? own : 0;
    boolean ownAssets =
        version > 0 && !Assets.areWhole(jobs.withAssets(Assets.map(job, Assets::reference)));
    if (ownAssets) {
      selections.requireLevel();
    }
    return new Origin(version, before.id(), 0, scope, note()).withOwnAssets(ownAssets);
  }

  private Retry ofExpandedTasks(SubmissionRules rules) {
    JobSpec job = new ExpandedTasks(request, before).job();
    Map<String, String> params = params(job);
    params.putAll(PartialRetry.outputsFor(before, job).encoded());
    boolean completes = request.getUnfinished() || PartialRetry.completes(before, job);
    Scope scope =
        completes && before.submission().origin().scope() != Scope.PART ? Scope.REST : Scope.PART;
    List<String> names = job.tasks().stream().map(TaskSpec::name).toList();
    // Only a retry of the unfinished tasks keeps the expansions of loops and nested jobs.
    Set<String> again =
        request.getUnfinished() ? Set.copyOf(names) : PartialRetry.named(before.spec(), names);
    Stream<TaskSpec> known =
        before.spec().tasks().stream().filter(task -> again.contains(task.name()));
    Submission next =
        withDetails(convert(job, before.spec(), params, rules).withOrigin(origin(job, scope)));
    RetryFamily family = family(List.of(before));
    RunContext context = selections.context();
    Optional<RunId> continuation = PlannedRetry.continuation(next, family, selection());
    if (continuation.isPresent() && context.rules().recovery().considersOtherRetries()) {
      throw rejected(
          "retry",
          "run %s was continued by %s; retry that run".formatted(before.id(), continuation.get()));
    }
    return new Retry(
        PlannedRetry.ofExpandedTasks(
            next, family, selection(), context, runs.replica().state().taskStates()),
        workNames(known),
        List.of(),
        List.of(),
        workNames(PartialRetry.leftOut(before, job).stream()));
  }

  private static List<String> workNames(Stream<TaskSpec> tasks) {
    return tasks.filter(task -> !task.standsForOthers()).map(TaskSpec::name).toList();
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
