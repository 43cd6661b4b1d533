package dev.signalbox.server.service.torun;

import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.validation.SpecCheck.Problem;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.TextPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Expands each SQL task with a {@code TO RUN} statement into SQL and container tasks. */
public record RunChains(DataSources sources, DefaultEngines engines, SharedValues values) {
  /** A cheap filter that avoids parsing nearly all programs without TO RUN. */
  private static final Pattern MAY_HAVE_RUN = Pattern.compile("(?i)[\\s/]run\\b");

  /** Returns the expanded job, or adds to {@code problems}. A job is expanded only once. */
  public JobSpec expand(JobSpec job, List<Problem> problems) {
    if (job.tasks().stream().noneMatch(RunChains::mayHaveRun)) {
      return job;
    }
    List<TaskSpec> tasks = new ArrayList<>();
    for (TaskSpec task : job.tasks()) {
      tasks.addAll(mayHaveRun(task) ? expand(task, job, problems) : List.of(task));
    }
    if (tasks.size() == job.tasks().size()) {
      return job;
    }
    if (tasks.size() > Bounds.TASKS_MAX) {
      problems.add(new Problem("tasks", "TO RUN makes more than " + Bounds.TASKS_MAX + " tasks"));
      return job;
    }
    JobSpec expanded = job.withTasks(tasks);
    problems.addAll(SpecCheck.check(expanded));
    return expanded;
  }

  private static boolean mayHaveRun(TaskSpec task) {
    return task.action() instanceof Action.Database database
        && !task.input()
        && !RunStage.isInChain(task)
        && MAY_HAVE_RUN.matcher(database.sql().text()).find();
  }

  private List<TaskSpec> expand(TaskSpec task, JobSpec job, List<Problem> problems) {
    Action.Database database = (Action.Database) task.action();
    Action.Sql sql = database.sql();
    String source = SourceLogin.expected(task, job, values).url();
    Dialect dialect = dialect(sources, source).orElse(Dialect.GENERIC);
    try {
      Optional<RunProgram> program = RunProgram.of(sql.text(), dialect);
      if (program.isEmpty()) {
        return List.of(task);
      }
      if (!database.target().isNone()) {
        problems.add(
            new Problem(
                "tasks." + task.name() + ".into",
                "cannot be used with TO RUN; copy its table in a later task"));
        return List.of(task);
      }
      String engine = engines.queues().getOrDefault(job.queue(), engines.cluster());
      ImageTasks images = new ImageTasks(task, sources.url(source), engine);
      return new RunChain(task, program.get(), images).tasks();
    } catch (ExtendedException e) {
      TextPosition at = TextPosition.of(sql.text(), Math.max(0, e.offset()));
      String where = "line " + at.line() + ", column " + at.column() + ": ";
      problems.add(new Problem("tasks." + task.name() + ".sql", where + e.getMessage()));
      return List.of(task);
    }
  }

  /** The dialect of a URL, or of a data source in the server's configuration. */
  public static Optional<Dialect> dialect(DataSources sources, String source) {
    return Dialect.ofUrl(sources.url(source)).or(() -> Dialect.named(sources.kind(source)));
  }
}
