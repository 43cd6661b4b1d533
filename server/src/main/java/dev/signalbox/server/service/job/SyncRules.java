package dev.signalbox.server.service.job;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.GitSource;
import dev.signalbox.core.registry.GitSync;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.server.rpc.ServiceException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the definitions of git syncs, and which jobs a sync may change. */
final class SyncRules {
  private SyncRules() {}

  /** Throws if the source may not apply the job. Warns if a git sync will undo a manual change. */
  static Optional<String> check(JobSpec job, GitSource source, JobRegistry now) {
    Optional<RegisteredJob> before = now.get(job.name());
    Optional<String> owner =
        before
            .flatMap(old -> now.get(old.latest().source().sync()))
            .map(RegisteredJob::name)
            .filter(sync -> !sync.equals(source.sync()));
    if (source.isNone()) {
      if (GitSync.isJob(job)) {
        requireValid(job);
      }
      return owner.map(
          sync ->
              job.name() + " is deployed by " + sync + ", whose next commit replaces this change");
    }
    if (GitSync.isJob(job) || before.filter(old -> GitSync.isJob(old.spec())).isPresent()) {
      throw invalid("a repository cannot define or replace the sync " + job.name());
    }
    if (owner.isPresent()) {
      throw new ServiceException(
          ErrorCode.SYNC_CONFLICT,
          "the job %s belongs to the sync %s; rename the job, or delete that sync"
              .formatted(job.name(), owner.get()));
    }
    return Optional.empty();
  }

  /** Warns of jobs that were removed from the repository, but remain because of manual edits. */
  static List<String> leftBehind(
      JobRegistry now, GitSource source, Set<String> committed, Set<String> deleted) {
    return now.all().stream()
        .filter(job -> job.latest().source().isNone())
        .filter(
            job ->
                job.versions().stream()
                    .anyMatch(each -> each.source().sync().equals(source.sync())))
        .map(RegisteredJob::name)
        .filter(name -> !committed.contains(name) && !deleted.contains(name))
        .map(
            name ->
                name
                    + " has left the repository, but stays registered because it was applied directly; to remove it: signalbox job delete "
                    + name)
        .toList();
  }

  static void requireValid(JobSpec job) {
    TaskSpec task = job.tasks().getFirst();
    Optional<GitSync> sync = GitSync.of(job);
    // A task with state never runs concurrently with itself, so commits are applied in order.
    if (sync.isEmpty() || task.get(TaskOption.STATE).isEmpty()) {
      throw invalid(
          job.name() + " does not have the form of a sync; create it with: signalbox job sync");
    }
    Optional<String> problem = sync.get().problem();
    if (problem.isPresent()) {
      throw invalid(problem.get());
    }
  }

  static ServiceException invalid(String problem) {
    return new ServiceException(ErrorCode.SYNC_INVALID, problem);
  }
}
