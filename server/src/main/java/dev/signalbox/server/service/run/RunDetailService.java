package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.ListTasksRequest;
import dev.signalbox.api.v1.ListTasksResponse;
import dev.signalbox.api.v1.PlanRetryRequest;
import dev.signalbox.api.v1.RetryPlan;
import dev.signalbox.api.v1.RunDetailsGrpc;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.RunSummary;
import dev.signalbox.api.v1.Task;
import dev.signalbox.api.v1.TaskGraph;
import dev.signalbox.core.approval.Approvals;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskDisplay;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskOutcomes;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.jobfile.JobWriter;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.ChildMessages;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.common.RunWarnings;
import dev.signalbox.server.service.job.TaskGraphs;
import dev.signalbox.server.store.output.OutputSource;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** Serves a run's summary, tasks and other details separately. All calls may read a disk. */
public record RunDetailService(RunFinder runs, RunService service, OutputSource output) {
  private static final int SUMMARY_TASKS_MAX = 5;
  private static final int SUMMARY_ATTEMPTS_MAX = 10;
  private static final int SUMMARY_NEEDS_MAX = 100;
  private static final int SUMMARY_CHILDREN_MAX = 10;
  private static final int PAGE_DEFAULT = 100;

  public void register(OperationTable table) {
    table.blocking(RunDetailsGrpc.getGetSummaryMethod(), this::summary);
    table.blocking(RunDetailsGrpc.getListTasksMethod(), this::listTasks);
    table.blocking(RunDetailsGrpc.getGetGraphMethod(), this::graph);
    table.blocking(RunDetailsGrpc.getPlanRetryMethod(), this::planRetry);
    table.blocking(
        RunDetailsGrpc.getCompareMethod(),
        (caller, request) -> new RunComparisons(runs, caller).compare(request));
    table.blocking(
        RunDetailsGrpc.getGetGridMethod(),
        (caller, request) -> TaskGrids.of(runs, caller, request));
  }

  RunSummary summary(Caller caller, GetRequest request) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    RunSummary.Builder summary = RunSummary.newBuilder().setHasAssets(Assets.areIn(run.spec()));
    var head =
        RunWarnings.addTo(
            service.withOutlook(RunMessages.brief(run), run).toBuilder(),
            RunMetadata.warnings(run));
    run.submission().params().keySet().stream()
        .filter(ValueNames::isOutput)
        .forEach(head::removeParams);
    for (var task : run.tasks()) {
      String state = task.state().name();
      summary.putTaskCounts(state, summary.getTaskCountsOrDefault(state, 0) + 1);
      if (task.last().filter(attempt -> attempt.artifacts() != null).isPresent()) {
        summary.setHasArtifacts(true);
      }
    }
    summary.setHasReusedArtifacts(
        IntStream.range(0, run.tasks().size())
            .anyMatch(task -> Reuse.successOf(run, task).map(Reuse.Result::artifacts).isPresent()));
    TaskOutcomes.failures(run, SUMMARY_TASKS_MAX).forEach(i -> summary.addFailures(brief(run, i)));
    for (ChildTasks.Found found : ChildTasks.all(run)) {
      String state = found.child().state().name();
      summary.putTaskCounts(state, summary.getTaskCountsOrDefault(state, 0) + 1);
    }
    ChildMessages.matching(run, each -> each.child().state() == TaskState.FAILED)
        .limit(SUMMARY_CHILDREN_MAX)
        .forEach(summary::addFailedChildren);
    TaskOutcomes.results(run, SUMMARY_TASKS_MAX).forEach(i -> summary.addResults(brief(run, i)));
    IntStream.range(0, run.tasks().size())
        .filter(task -> Approvals.isOpen(run, task))
        .limit(SUMMARY_TASKS_MAX)
        .forEach(task -> summary.addApprovals(brief(run, task)));
    return summary.setRun(head).build();
  }

  private static Task.Builder brief(Run run, int task) {
    List<String> needs = run.taskSpec(task).needs();
    return RunMessages.task(run, task, SUMMARY_ATTEMPTS_MAX)
        .clearNeeds()
        .addAllNeeds(needs.subList(0, Math.min(needs.size(), SUMMARY_NEEDS_MAX)));
  }

  RetryPlan planRetry(Caller caller, PlanRetryRequest request) {
    var retry =
        RunRequest.newBuilder().setRetry(request.getRun()).setUnfinished(request.getUnfinished());
    retry
        .getRetryOptionsBuilder()
        .addAllTasks(request.getTasksList())
        .setDownstream(request.getDownstream())
        .setLatest(request.getLatest())
        .addAllDone(request.getDoneList());
    for (String param : request.getParamsList()) {
      String[] parts = param.split("=", 2);
      if (parts.length < 2) {
        throw ApiErrors.badRequest("params: " + Quoting.quote(param) + " is not NAME=VALUE");
      }
      retry.putParams(parts[0], parts[1]);
    }
    return new Retries(retry.build(), service, caller, Role.VIEWER).plan(service.rules());
  }

  TaskGraph graph(Caller caller, GetRequest request) {
    return TaskGraphs.of(runs.found(caller, Role.VIEWER, request.getRun()));
  }

  ListTasksResponse listTasks(Caller caller, ListTasksRequest request) {
    int size = ListQueries.pageSize(request.getPageSize(), PAGE_DEFAULT);
    int first = first(request.getPageToken());
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    List<Task> children = ChildMessages.all(run);
    int[] matching = matching(run, children, request);
    var pages = new TaskPages(run, children, matching, size);
    ListTasksResponse.Builder page =
        request.getPageToken().isEmpty()
            ? pages.containing(request.getPageOf())
            : pages.startingAt(first);
    if (!request.getName().isEmpty() && page.getTasksCount() > 0) {
      String parent = page.getTasks(0).getChildOf();
      page.setDefinition(definition(run, parent.isEmpty() ? request.getName() : parent));
      if (parent.isEmpty()) {
        TaskSpec task = run.taskSpec(run.spec().indexOf(request.getName()));
        page.setDescription(TaskDisplay.description(run.spec(), task));
      }
      ChildTasks.find(run, request.getName())
          .ifPresent(found -> page.setNode(new ChildDetails(output, run, found).message()));
    }
    return page.build();
  }

  /** A token is a task's index, which stays valid because a run only appends tasks. */
  private static int first(String pageToken) {
    if (!pageToken.matches("[0-9]{0,5}")) {
      throw ApiErrors.badRequest("page_token is not a token from a previous page");
    }
    return pageToken.isEmpty() ? 0 : Integer.parseInt(pageToken);
  }

  /** The indexes of matching tasks. Child tasks are numbered above all possible task indexes. */
  private static int[] matching(Run run, List<Task> children, ListTasksRequest request) {
    Set<TaskState> states =
        ListQueries.choices("state", request.getStatesList(), TaskState.class, TaskState::name);
    String search = request.getSearch().toLowerCase(Locale.ROOT);
    BiPredicate<String, TaskState> matches =
        (name, state) ->
            (request.getName().isEmpty() || request.getName().equals(name))
                && (states.isEmpty() || states.contains(state))
                && (name.toLowerCase(Locale.ROOT).contains(search)
                    || hasInLabel(run, name, search));
    return IntStream.concat(
            IntStream.range(0, run.tasks().size())
                .filter(task -> matches.test(run.taskSpec(task).name(), run.task(task).state())),
            IntStream.range(0, children.size())
                .filter(
                    at ->
                        matches.test(
                            children.get(at).getName(),
                            TaskState.valueOf(children.get(at).getState())))
                .map(at -> Bounds.RUN_TASKS_MAX + at))
        .toArray();
  }

  private static boolean hasInLabel(Run run, String name, String search) {
    int task = run.spec().indexOf(name);
    return task >= 0 && RunMessages.label(run, task).toLowerCase(Locale.ROOT).contains(search);
  }

  /** Prefers the job as submitted: the run's expanded tasks have no loops and conditions. */
  private static String definition(Run run, String name) {
    JobSpec submitted = run.submission().spec();
    JobSpec job = submitted.indexOf(name) < 0 ? run.spec() : submitted;
    TaskSpec task = RunMessages.redacted(job.tasks().get(job.indexOf(name)));
    return JobWriter.yaml(task, job.name());
  }
}
