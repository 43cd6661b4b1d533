package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.CompareRunsRequest;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.RunComparison;
import dev.signalbox.api.v1.RunComparison.ValueChange;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.jobfile.JobWriter;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.job.Diffs;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Compares the inputs of two runs for one caller. */
record RunComparisons(RunFinder runs, Caller caller) {
  /** How many earlier successful runs are searched for one that ran the whole job. */
  private static final int CANDIDATES_MAX = 50;

  RunComparison compare(CompareRunsRequest request) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    Optional<Run> base =
        request.getBase().isEmpty()
            ? lastSuccess(run)
            : Optional.of(runs.found(caller, Role.VIEWER, request.getBase()));
    return base.map(before -> compare(before, run)).orElseGet(RunComparison::getDefaultInstance);
  }

  /** Finds the previous successful run, skipping retries that left some tasks undone. */
  private Optional<Run> lastSuccess(Run run) {
    ListRequest earlier =
        ListRequest.newBuilder()
            .setName(run.spec().name())
            .addStates(RunState.SUCCEEDED.name())
            .setPageToken(run.id().toString())
            .setPageSize(CANDIDATES_MAX)
            .build();
    for (RunId id : MatchingRuns.ids(runs.history(), caller, earlier)) {
      Optional<Run> found = runs.history().find(id);
      if (found.isPresent() && found.get().submission().origin().scope() != Origin.Scope.PART) {
        return found;
      }
    }
    return Optional.empty();
  }

  private RunComparison compare(Run base, Run run) {
    RunComparison.Builder comparison = RunComparison.newBuilder().setBase(RunMessages.brief(base));
    Map<String, String> before = base.submission().effectiveParams();
    Map<String, String> after = run.submission().effectiveParams();
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      if (ValueNames.isOutput(name) || Objects.equals(before.get(name), after.get(name))) {
        continue;
      }
      ValueChange.Builder change = ValueChange.newBuilder();
      Optional.ofNullable(before.get(name)).ifPresent(change::setBefore);
      Optional.ofNullable(after.get(name)).ifPresent(change::setAfter);
      if (ValueNames.isVariable(name)) {
        comparison.addVariables(change.setName(name.substring(ValueNames.variable("").length())));
      } else {
        comparison.addParams(change.setName(name));
      }
    }
    Submission old = whole(runs.history().withAssets(base));
    Submission now = whole(runs.history().withAssets(run));
    // Compare specs but not priorities, because a backfill overrides its runs' priority.
    if (!old.spec().equals(now.spec())) {
      comparison.addAllDefinition(Diffs.of(definition(old.spec()), definition(now.spec())));
    }
    return comparison.build();
  }

  static Diffs.Definition definition(JobSpec job) {
    JobSpec shown = job.withTasks(job.tasks().stream().map(RunMessages::redacted).toList());
    return new Diffs.Definition(JobWriter.yaml(shown, 0), job.assets());
  }

  /** Follows partial retries back to the submission that contains the whole job. */
  Submission whole(Run run) {
    Run found = run;
    while (!found.submission().origin().hasWholeJob()) {
      Optional<Run> retried =
          Optional.ofNullable(found.submission().origin().retried())
              .flatMap(runs.history()::find)
              .filter(each -> Roles.sees(caller, each));
      if (retried.isEmpty()) {
        break;
      }
      found = retried.get();
    }
    return run.submission()
        .withSpec(run.submission().spec().withTasks(found.submission().spec().tasks()));
  }
}
