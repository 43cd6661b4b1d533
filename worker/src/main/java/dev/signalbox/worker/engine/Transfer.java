package dev.signalbox.worker.engine;

import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.TaskSpec;
import java.util.Optional;

/**
 * The files that must be moved before and after an attempt.
 *
 * @param task with its references replaced
 * @param largeAssets the archive of its job's assets
 * @param restricted whether a policy restricts the task, so that the worker must not use its mounts
 */
public record Transfer(
    TaskSpec task, Optional<Blob> largeAssets, FilePlan plan, boolean restricted) {

  /** Whether nothing needs to be moved. */
  public boolean isNone() {
    return !usesWorkdir()
        && largeAssets.isEmpty()
        && plan.shared().assetsIn().isEmpty()
        && plan.shared().reused().isEmpty();
  }

  /** Whether files go into the task's working directory, or may come out of it. */
  boolean usesWorkdir() {
    FileSpec files = task.files();
    return !files.workspace().isEmpty()
        || !files.artifacts().isEmpty()
        || !plan.inputs().isEmpty()
        || !plan.outputNames().isEmpty();
  }
}
