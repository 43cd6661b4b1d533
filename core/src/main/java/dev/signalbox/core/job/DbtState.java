package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The manifest that a dbt task compares its project with. It arrives as an inherited artifact. */
public final class DbtState {
  /** The task's option that names the job whose manifest it is. */
  public static final String OPTION = "state";

  private static final String ARTIFACT = "dbt-state";

  private DbtState() {}

  /** The full name of the job whose manifest the task compares with, if any. */
  public static Optional<String> jobOf(JobSpec job, TaskSpec task) {
    return Optional.ofNullable(
            task.action() instanceof Action.Dbt dbt ? dbt.options().get(OPTION) : null)
        .map(name -> FullName.in(FullName.namespace(job.name()), name));
  }

  public static boolean isIn(TaskSpec task) {
    return task.files().inherited().stream().anyMatch(each -> each.task().equals(ARTIFACT));
  }

  public static TaskSpec addTo(TaskSpec task, Blob artifacts) {
    List<Artifact> inherited = new ArrayList<>(task.files().inherited());
    inherited.add(new Artifact(ARTIFACT, 1, artifacts));
    return task.withFiles(task.files().withInherited(inherited));
  }
}
