package dev.signalbox.cli.pipeline;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.jobfile.testing.JobTest.End;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Where the tasks of one test really run. What it refuses is an {@link IllegalArgumentException}
 * for people.
 */
public interface TestNode extends AutoCloseable {
  /** The pools that a test must create for the job. */
  static List<String> pools(JobSpec job) {
    return job.tasks().stream()
        .map(task -> task.get(TaskOption.POOL))
        .filter(pool -> !pool.isNone())
        .map(PoolUse::name)
        .distinct()
        .toList();
  }

  /** Keeps jobs, without schedules or alerts, and variables by their full names. */
  void keep(List<JobSpec> jobs, Map<String, String> variables);

  /** Runs a program on the default database, and gives its results as CSV. */
  String sql(String program);

  /** Runs a job to its end, and answers each approval as the function says for its task. */
  ObservedRun run(String job, Map<String, String> params, Function<String, End> answers);

  void setState(String job, String task, Map<String, String> values);

  /** By task, including initial values. */
  Map<String, Map<String, String>> taskState(String job);

  /** What the run has printed if it did not succeed. */
  String failureLog();

  @Override
  void close();
}
