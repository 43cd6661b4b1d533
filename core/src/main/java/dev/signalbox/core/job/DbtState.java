package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The manifest for dbt's state comparison, which the task receives as an artifact. */
public final class DbtState {
  /** The dbt option that names the job to take the manifest from. */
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
