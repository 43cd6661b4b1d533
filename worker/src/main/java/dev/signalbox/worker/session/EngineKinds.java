package dev.signalbox.worker.session;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.validation.Engines;

/** The names under which a worker registers its engines, and which of them runs a task. */
public final class EngineKinds {
  /** Tasks in Docker containers, whatever their action is. */
  public static final String CONTAINER = "container";

  /** Tasks in Kubernetes pods, whatever their action is. */
  public static final String POD = "pod";

  private EngineKinds() {}

  static String of(WorkerPort.Held attempt) {
    TaskSpec task = attempt.run().taskSpec(attempt.task());
    if (Engines.isInPod(task)) {
      return POD;
    }
    if (Engines.isInContainer(task)) {
      return CONTAINER;
    }
    return switch (task.action()) {
      // RunnerScript turns these into scripts.
      case Action.Python _, Action.Dbt _ -> "command";
      case Action.Command _,
          Action.Script _,
          Action.Sync _,
          Action.Sql _,
          Action.Copy _,
          Action.Checks _,
          Action.Fake _,
          Action.Approval _,
          Action.Until _,
          Action.Delay _,
          Action.Probe _,
          Action.DatasetWait _ ->
          task.action().kind();
      case Action.Extension _ -> "command";
      case Action.AwaitedJob _ -> Action.Wait.KIND;
      // These tasks never reach a worker, so no engine is registered for "job".
      case Action.NestedJob _, Action.DetachedJob _, Action.Loop _ -> "job";
    };
  }

  static Outcome missing(WorkerPort.Held attempt) {
    return Outcome.failed(
        ErrorCode.ENGINE_NOT_FOUND, "this worker cannot run tasks of kind " + of(attempt));
  }
}
