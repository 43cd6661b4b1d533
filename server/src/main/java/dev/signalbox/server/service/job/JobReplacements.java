package dev.signalbox.server.service.job;

import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.GitSync;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ServiceException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the registered jobs that new definitions replace by renaming them. A rename stays within
 * one namespace, so the caller's role for the new name also covers the old one.
 *
 * @param defined the names of all jobs in the applied files
 */
record JobReplacements(JobRegistry now, Set<String> defined) {
  /**
   * Treats a return to a former name, as after a rollback, as a rename of the current job.
   *
   * @param covered whether the request may delete a job that its files do not define
   */
  JobDefinition withRevert(JobDefinition job, Predicate<RegisteredJob> covered) {
    return now.get(now.currentName(job.spec().name()))
        .filter(current -> !defined.contains(current.name()) && covered.test(current))
        .filter(_ -> now.get(job.metadata().renamedFrom()).isEmpty())
        .map(current -> job.renamedFrom(current.name()))
        .orElse(job);
  }

  /** {@code isOwn} is false for a job that a git sync must not take from its owner. */
  Optional<RegisteredJob> replaced(JobDefinition job, Predicate<RegisteredJob> isOwn) {
    Optional<String> old = now.replacedBy(job);
    String renamed = job.spec().name() + " is renamed from " + old.orElse("");
    if (old.filter(defined::contains).isPresent()) {
      throw rejected(renamed + ", which a file still defines");
    }
    Optional<RegisteredJob> former = old.flatMap(now::get);
    if (former
        .filter(
            each ->
                GitSync.isJob(each.spec())
                    || !(isOwn.test(each) || each.latest().source().isNone()))
        .isPresent()) {
      throw rejected(renamed + ", which is a sync or belongs to another one");
    }
    return former;
  }

  private static ServiceException rejected(String problem) {
    return ApiErrors.rejected(new Decision.Rejected(Decision.Reason.JOB_ORDER, problem));
  }
}
