package dev.signalbox.server.service.job;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.server.service.secret.DataSources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends tasks that need one machine's files to that machine, unless they say where to run.
 *
 * @param networked whether the cluster may have servers on other machines
 */
public record Pinning(boolean networked, DefaultEngines engines, DataSources sources) {
  private static final Pattern ATTACH =
      Pattern.compile(
          "(?i)\\battach\\s+(database\\s+)?(or\\s+replace\\s+|if\\s+not\\s+exists\\s+)?'(\\w+:)?/(?!/)");

  /** Pins tasks that open a database file to one server, so that they all see the same file. */
  public JobSpec toDatabaseFiles(JobSpec job) {
    return networked ? pin(job, this::opensDatabaseFile, Labels.DEFAULT_DATABASE) : job;
  }

  private boolean opensDatabaseFile(TaskSpec task) {
    return Datasource.seesWorkerFiles(task)
        && (Datasource.all(task).anyMatch(sources::isFile)
            || (task.action() instanceof Action.Database database
                && !database.sql().datasource().equals(Datasource.DEFAULT)
                && Stream.of(database.sql().setup(), database.sql().text())
                    .anyMatch(ATTACH.asPredicate())));
  }

  /** Pins tasks that use the directory to the only worker that is known to have it. */
  JobSpec toDirectory(JobSpec job, String directory, String worker) {
    return worker.isEmpty() || directory.isEmpty()
        ? job
        : pin(job, task -> uses(task, directory), Labels.WORKER + "=" + worker);
  }

  private static boolean uses(TaskSpec task, String directory) {
    if (!task.container().isNone()) {
      return task.container().mounts().stream()
          .anyMatch(mount -> isIn(mount.split(":", 2)[0], directory));
    }
    return switch (task.action()) {
      case Action.Probe probe -> isIn(probe.file(), directory);
      case Action.Database _ when Datasource.usesDefault(task) -> false;
      default -> isIn(task.workdir(), directory);
    };
  }

  private static boolean isIn(String path, String directory) {
    return !path.isEmpty() && (path + "/").startsWith(directory.replaceFirst("/?$", "/"));
  }

  private JobSpec pin(JobSpec job, Predicate<TaskSpec> needs, String label) {
    if (job.tasks().stream().noneMatch(needs)) {
      return job;
    }
    JobSpec placed = engines.applyTo(job, 0);
    List<TaskSpec> tasks = new ArrayList<>(job.tasks());
    for (int i = 0; i < tasks.size(); i++) {
      TaskSpec task = tasks.get(i);
      if (task.runsOn().isEmpty() && !Engines.isInPod(placed.tasks().get(i)) && needs.test(task)) {
        tasks.set(i, task.withRunsOn(label));
      }
    }
    return job.withTasks(tasks);
  }

  Optional<String> warning(JobSpec job) {
    return job.allTasks().stream()
        .filter(task -> networked && opensDatabaseFile(task))
        .flatMap(task -> warning(job, task).stream())
        .findFirst();
  }

  private static Optional<String> warning(JobSpec job, TaskSpec task) {
    String subject = "task " + task.name() + " of " + job.name() + " opens a database file";
    if (task.runsOn().equals(List.of(Labels.SERVER))) {
      return Optional.of(
          subject
              + ", and its runs-on matches every server: each opens its own, unless they share that disk");
    }
    return task.runsOn().equals(List.of(Labels.DEFAULT_DATABASE))
        ? Optional.of(
            subject
                + ", so it always runs on the server with the label default-database; runs-on can choose another")
        : Optional.empty();
  }
}
