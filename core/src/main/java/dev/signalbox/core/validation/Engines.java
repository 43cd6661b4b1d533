package dev.signalbox.core.validation;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;
import java.util.Optional;

/** The {@code runs-on} labels that select Docker, Kubernetes or Argo, and the limits of each. */
public final class Engines {
  /** Runs the containers of tasks that ask for no other engine. */
  public static final String DOCKER = "docker";

  /** Runs containers as pods. */
  public static final String KUBERNETES = "kubernetes";

  /** Runs every program in an Argo workflow. A task without an image gets the server's default. */
  public static final String ARGO = "argo";

  public static final List<String> ALL = List.of(DOCKER, KUBERNETES, ARGO);

  /** A workflow is one Kubernetes object, which is limited to about a megabyte. */
  static final int WORKFLOW_TASKS_MAX = 250;

  private Engines() {}

  /** Whether the task starts a program, as opposed to waiting or grouping other tasks. */
  public static boolean isProgram(TaskSpec task) {
    // A loop counts, because it carries the container and runs-on labels of its items.
    return task.action() instanceof Action.Program || task.action() instanceof Action.Loop;
  }

  public static boolean isInWorkflow(TaskSpec task) {
    return task.runsOn().contains(ARGO) && canRunInContainer(task);
  }

  /** False for task types from extensions, because the container image lacks their code. */
  private static boolean canRunInContainer(TaskSpec task) {
    return isProgram(task) && !(task.action() instanceof Action.Extension);
  }

  public static boolean isInPod(TaskSpec task) {
    return isInWorkflow(task) || (!task.container().isNone() && task.runsOn().contains(KUBERNETES));
  }

  public static boolean isInContainer(TaskSpec task) {
    return !task.container().isNone() || isInWorkflow(task);
  }

  /** Why the job cannot run on the engines that its tasks select. */
  public static Optional<SpecCheck.Problem> problem(JobSpec job) {
    int inWorkflow = 0;
    for (TaskSpec task : job.tasks()) {
      Optional<String> problem = problem(task);
      if (problem.isPresent()) {
        return Optional.of(new SpecCheck.Problem("tasks." + task.name(), problem.get()));
      }
      inWorkflow += isInWorkflow(task) && !task.standsForOthers() ? 1 : 0;
    }
    return inWorkflow <= WORKFLOW_TASKS_MAX
        ? Optional.empty()
        : Optional.of(
            new SpecCheck.Problem(
                "tasks",
                inWorkflow
                    + " would run on Argo, and a workflow holds "
                    + WORKFLOW_TASKS_MAX
                    + ": take runs-on: kubernetes, which has no such limit"));
  }

  /** Why the task cannot run on the engine that it selects. */
  public static Optional<String> problem(TaskSpec task) {
    if (!task.get(TaskOption.POD_TEMPLATE).isEmpty() && !isInPod(task)) {
      return Optional.of("pod-template needs a pod: add a container and runs-on: kubernetes");
    }
    if (!isInContainer(task)) {
      return Optional.empty();
    }
    if (!canRunInContainer(task)) {
      return Optional.of("only a command, a script or sql runs in a container");
    }
    if (task.container().isNone() && !task.limits().umask().isEmpty()) {
      return Optional.of("a step on Argo has a umask of its own: set it in the script");
    }
    if (!task.files().sqlFile().isEmpty()) {
      return Optional.of(
          "SQL from a file runs on a server: write runs-on: server and no container");
    }
    if (task.input()) {
      return Optional.of("a task in a container cannot have an input");
    }
    if (Datasource.usesDefault(task)) {
      return Optional.of(
          "the default database is a file of the server, which no container or pod can open: name"
              + " a datasource that they reach (postgresql://…, mysql://…) or duckdb::memory:, or"
              + " leave the task on the server, with runs-on: server and no container");
    }
    return Optional.empty();
  }
}
