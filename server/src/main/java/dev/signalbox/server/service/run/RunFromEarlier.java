package dev.signalbox.server.service.run;

import static dev.signalbox.server.service.run.TaskSelections.rejected;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.RetryFamily;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.RunFinder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles a request to run some tasks of a job with the results of an earlier run. */
record RunFromEarlier(RunRequest request, RunFinder runs, Caller caller) {
  /** {@code convert} gives the authorized submission of a request's whole job. */
  Submission submission(Function<RunRequest, Submission> convert) {
    if (request.getTasksCount() == 0) {
      throw rejected("from_run", "name the tasks to run with --task");
    }
    FeatureLevel level = runs.replica().levels().active();
    if (!level.has(Feature.RECOVERY)) {
      throw ApiErrors.rejected(Entry.rejection(level, Feature.RECOVERY));
    }
    Run earlier = runs.found(caller, Role.RUNNER, request.getFromRun());
    Submission whole = convert.apply(withParamsOf(earlier));
    check(earlier, whole);
    PlannedRetry planned =
        new TaskSelections(runs.replica(), caller, Role.RUNNER)
            .plan(
                RunMetadata.repeating(earlier, whole, LevelRules.at(level).common()),
                new RetryFamily(List.of(earlier), List.of()),
                new Selection(request.getTasksList(), false, List.of()),
                "job " + whole.spec().name());
    TaskSelections.requireInputs(
        planned.plan(), "add the upstream task with --task, or name another run");
    Origin origin = planned.submission().origin();
    requireNoSecret(origin.reuse());
    String note =
        Bounds.message(
            "(" + String.join(", ", request.getTasksList()) + " from " + earlier.id() + ")");
    // With Scope.PART and no retried run, it counts neither as a repair nor as the job's success.
    return TaskSelections.checkSize(
        planned
            .submission()
            .withOrigin(
                new Origin(origin.version(), null, 0, Origin.Scope.PART, note)
                    .withReuse(origin.reuse())
                    .withDetails(origin.details())
                    .withStartedBy(origin.startedBy())));
  }

  private static void requireNoSecret(@Nullable Reuse reuse) {
    Map<String, Reuse.Result> results = reuse == null ? Map.of() : reuse.results();
    results.forEach(
        (task, result) -> {
          if (result.values().texts().values().stream()
              .anyMatch(text -> !SecretOutput.in(text).isEmpty())) {
            throw rejected(
                "from_run",
                "only a retry can reuse the secret outputs of task %s; add --task %1$s"
                    .formatted(task));
          }
        });
  }

  /** Copies the earlier run's parameters and window, because its outputs depend on them. */
  private RunRequest withParamsOf(Run earlier) {
    Map<String, String> params =
        new TreeMap<>(ValueNames.withoutVariables(earlier.submission().values()).texts());
    params.keySet().removeIf(name -> ValueNames.isOutput(name) || !mayAccept(name));
    if (request.containsParams("tick")) {
      params.keySet().removeAll(ValueNames.OF_SCHEDULE);
    }
    params.putAll(request.getParamsMap());
    return request.toBuilder().putAllParams(params).build();
  }

  /** Whether the job may still accept the parameter. For a job file, guesses from its text. */
  private boolean mayAccept(String param) {
    String text = request.getDocument().getText();
    return runs.replica()
        .jobs()
        .get(request.getJob())
        .map(job -> JobParameters.isAccepted(job.spec(), param))
        .orElse(
            ValueNames.OF_SCHEDULE.contains(param)
                || text.contains(param)
                || !text.contains("params"));
  }

  /** Validates the earlier run, so that an ad hoc run cannot supply a registered job's inputs. */
  private void check(Run earlier, Submission next) {
    String run = "run " + earlier.id();
    String job = next.spec().name();
    if (!earlier.state().terminal()) {
      throw rejected("from_run", run + " has not ended: wait for it, or cancel it first");
    }
    if (!FullName.namespace(earlier.spec().name()).equals(FullName.namespace(job))) {
      throw rejected("from_run", run + " belongs to another namespace than " + job);
    }
    if (next.origin().version() > 0
        && (earlier.submission().origin().version() == 0
            || !runs.replica().jobs().currentName(earlier.spec().name()).equals(job))) {
      throw rejected("from_run", run + " is not a run of the registered job " + job);
    }
  }
}
