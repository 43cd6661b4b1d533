package dev.signalbox.core.compat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Submission;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Adapts runs that were submitted at feature level 1. */
public final class FirstRelease {
  private static final Pattern LATER_REFERENCE =
      Pattern.compile("\\$(?=\\{(vars|tasks|secrets|secret-files)\\.)");
  private static final String DOLLAR = "_dollar";

  private FirstRelease() {}

  /**
   * Removes the options {@code parallel} and {@code retryStatement} from SQL tasks. Servers at
   * feature level 2 dropped these level 1 options when reading a submission, so replaying their log
   * must do the same.
   */
  static Submission withoutSqlOptions(Submission submission) {
    boolean drops =
        submission.spec().tasks().stream()
            .anyMatch(task -> task.action() instanceof Action.Sql sql && sql.hasOptions());
    return drops ? map(submission, FirstRelease::plainSql) : submission;
  }

  /** Adapts a run from a level 1 snapshot. Only level 2 changes it, by dropping SQL options. */
  public static Run asReadAt(FeatureLevel level, Run run) {
    return with(run, LevelRules.at(level).admission().asRead(run.submission()));
  }

  private static TaskSpec plainSql(TaskSpec task) {
    return task.action() instanceof Action.Sql sql
        ? task.withAction(new Action.Sql(sql.text(), sql.datasource(), sql.setup()))
        : task;
  }

  /**
   * Escapes references such as {@code ${vars.x}} before the run goes to a worker, because they were
   * literal text at feature level 1. The dollar sign becomes a parameter reference, which works
   * because substitution is a single pass.
   */
  public static Run withLiteralReferences(Run run) {
    Submission escaped = map(run.submission(), FirstRelease::escape);
    if (escaped.equals(run.submission())) {
      return run;
    }
    Map<String, String> params = new TreeMap<>(escaped.params());
    params.put(DOLLAR, "$");
    return with(run, escaped.withParams(params));
  }

  private static TaskSpec escape(TaskSpec task) {
    Map<String, String> env = new TreeMap<>(task.env());
    env.replaceAll((name, value) -> escape(value));
    Action action = task.action().map(FirstRelease::escape);
    return task.withAction(action).withEnv(env).withWorkdir(escape(task.workdir()));
  }

  private static String escape(String text) {
    return LATER_REFERENCE.matcher(text).replaceAll("\\${params." + DOLLAR + "}");
  }

  private static Submission map(Submission submission, UnaryOperator<TaskSpec> change) {
    JobSpec spec = submission.spec();
    return submission.withFormOf(spec.withTasks(spec.tasks().stream().map(change).toList()));
  }

  /** Also replaces the run's spec, which at feature level 1 is always the submitted one. */
  private static Run with(Run run, Submission submission) {
    return new Run(
        run.id(),
        submission,
        submission.spec(),
        run.index(),
        run.createdMs(),
        run.startedMs(),
        run.endedMs(),
        run.state(),
        run.stop(),
        run.message(),
        run.tasks(),
        run.changes());
  }
}
