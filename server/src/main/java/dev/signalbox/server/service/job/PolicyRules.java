package dev.signalbox.server.service.job;

import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.state.State;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.server.rpc.ServiceException;
import java.util.Optional;
import java.util.function.Function;

/** Rejects a job early if its namespace's policy forbids a task. Workers check again. */
public final class PolicyRules {
  private PolicyRules() {}

  /** Checks the namespace's policy against the tasks and their current data sources. */
  public static void requireSources(State state, DefaultEngines engines, JobSpec job) {
    check(
        state.auth(),
        engines,
        job,
        task -> SourceLogin.expected(task, job, state.values()),
        task -> SourceLogin.expectedTarget(task, job, state.values()));
  }

  /** Checks the namespace's policy, except for its rules on data sources. */
  public static void require(AuthState auth, DefaultEngines engines, JobSpec job) {
    check(auth, engines, job, _ -> SourceLogin.NONE, _ -> SourceLogin.NONE);
  }

  private static void check(
      AuthState auth,
      DefaultEngines engines,
      JobSpec job,
      Function<TaskSpec, SourceLogin> sources,
      Function<TaskSpec, SourceLogin> targets) {
    NamespacePolicy policy = NamespacePolicy.effective(auth, FullName.namespace(job.name()));
    if (policy.isUnrestricted()) {
      return;
    }
    for (TaskSpec task : job.mapJobs(each -> engines.applyTo(each, 0)).allTasks()) {
      // Skip the tasks of nested jobs, which may belong to another namespace.
      Optional<String> problem =
          task.parent().isEmpty()
              ? PolicyCheck.problem(
                  policy,
                  task,
                  sources.apply(task).policyEntries(),
                  targets.apply(task).policyEntries())
              : Optional.empty();
      if (problem.isPresent()) {
        throw ServiceException.of(ErrorCode.Status.FORBIDDEN, problem.get());
      }
    }
  }
}
