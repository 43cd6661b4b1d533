package dev.signalbox.bench;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Change;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.value.Values;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.raft.log.ratis.OfflineLog;
import dev.signalbox.server.raft.replica.OfflineReplay;
import dev.signalbox.server.store.datadir.DataFormat;
import dev.signalbox.server.store.datadir.NewLog;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.HistoryConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Fills a data directory with finished runs, by writing real history segments.
 *
 * <p>The runs are spread evenly over the last 14 days, so retention removes the first ones a day
 * later. They belong to 300 jobs in six namespaces: a few jobs run all the time, and the last ones
 * rarely. 2% fail. One in 5,000 is in the default namespace, and one in 100 is an ad hoc run with a
 * name of its own. The runs have no output, and their jobs are not registered.
 */
public final class SyntheticHistory {
  static final int JOBS = 300;
  static final List<String> NAMESPACES =
      List.of("analytics", "billing", "etl", "ml", "platform", "reports");

  private static final List<String> VERBS = List.of("load", "export", "sync", "check", "rollup");
  private static final List<String> NOUNS =
      List.of(
          "orders",
          "events",
          "users",
          "invoices",
          "clicks",
          "stock",
          "refunds",
          "prices",
          "visits",
          "emails");
  private static final List<String> STEPS = List.of("extract", "transform", "publish");
  private static final long SPAN_MS = Duration.ofDays(14).toMillis();
  private static final int RUNS_PER_ENTRY = 5_000;
  private static final WorkerId WORKER = new WorkerId("worker-1");

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<JobSpec> jobs =
      IntStream.range(0, JOBS).mapToObj(job -> spec(jobName(job), 1 + job % 3)).toList();

  private SyntheticHistory() {}

  /** Arguments: the data directory and the number of runs. */
  public static void main(String[] arguments) throws Exception {
    fill(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
  }

  /**
   * Adds runs to the directory of a stopped single server, which is created if it is new. Later
   * runs get higher ids.
   */
  public static void fill(Path directory, int runs) throws Exception {
    if (!Files.exists(directory.resolve("server.key"))) {
      BenchServer.start(directory).stop();
    }
    try (DataDir dataDir = DataDir.take(directory);
        HistoryArchive history =
            new HistoryArchive(dataDir.dir("history"), HistoryConfig.DEFAULT)) {
      OfflineReplay replay = new OfflineReplay(new DataFormat(dataDir).replay().first(), history);
      new OfflineLog(dataDir.root().resolve("raft")).replay(replay);
      history.restore(replay.unrecorded());
      new SyntheticHistory().append(history, replay.state(), runs);
      history.flush();
      new NewLog(dataDir, history).startAt(replay.state());
      while (history.indexNext()) {
        // Build all indexes now, as a real server would have done while writing these runs.
      }
    }
  }

  /** Jobs with higher numbers run less often. */
  static String jobName(int job) {
    int inNamespace = job / NAMESPACES.size();
    return NAMESPACES.get(job % NAMESPACES.size())
        + "/"
        + VERBS.get(inNamespace % VERBS.size())
        + "-"
        + NOUNS.get(inNamespace / VERBS.size() % NOUNS.size());
  }

  private void append(HistoryArchive history, State state, int runs) {
    long index = Math.max(state.index(), history.durableIndex());
    long firstMs = System.currentTimeMillis() - SPAN_MS - Duration.ofMinutes(2).toMillis();
    for (int from = 0; from < runs; from += RUNS_PER_ENTRY) {
      List<Run> entry = new ArrayList<>();
      index++;
      for (int i = from; i < Math.min(runs, from + RUNS_PER_ENTRY); i++) {
        long createdMs = firstMs + SPAN_MS * (i + 1) / runs;
        RunId id = new RunId(state.nextRun() + i);
        entry.add(finished(Run.submitted(id, submission(id, createdMs), index, createdMs)));
      }
      history.append(index, entry);
    }
  }

  private Submission submission(RunId id, long createdMs) {
    int kind = random.nextInt(5_000);
    if (kind == 0) {
      return Submission.of(spec("cleanup", 1));
    }
    if (kind <= 50) {
      return Submission.of(spec("analytics/query-" + id.value(), 1)).withStartedBy("analyst");
    }
    // Exponential: the first job has 4% of the runs, and the last about one in four million.
    JobSpec job = jobs.get((int) (-25 * Math.log(1 - random.nextDouble())) % JOBS);
    if (kind <= 150) {
      return Submission.of(job).withOrigin(Origin.ofVersion(1)).withStartedBy("etl-user");
    }
    Map<String, String> tick = Map.of("tick", Instant.ofEpochSecond(createdMs / 1_000).toString());
    long backfill = kind <= 200 ? 1 + id.value() / 1_000_000 : 0;
    Cause cause = backfill > 0 ? Cause.BACKFILL : Cause.SCHEDULE;
    return new Submission(job, tick, 0, 0, cause, "", new Origin(1, null, backfill));
  }

  private static JobSpec spec(String name, int steps) {
    TaskSpec[] tasks = new TaskSpec[steps];
    for (int i = 0; i < steps; i++) {
      TaskSpec task = TaskSpec.of(STEPS.get(i), new Action.Command(List.of("echo", STEPS.get(i))));
      tasks[i] = i == 0 ? task : task.withNeeds(STEPS.get(i - 1));
    }
    return JobSpec.of(name, tasks);
  }

  /** A run that fails does so in its last task. */
  private Run finished(Run submitted) {
    boolean fails = random.nextInt(50) == 0;
    long ms = submitted.createdMs() + random.nextInt(200);
    Run run = submitted.started(ms);
    int tasks = run.tasks().size();
    for (int i = 0; i < tasks; i++) {
      boolean failed = fails && i == tasks - 1;
      long endedMs = ms + 500 + random.nextInt(30_000);
      AttemptState outcome = failed ? AttemptState.FAILED : AttemptState.SUCCEEDED;
      String message = failed ? "exit code 1" : "";
      Attempt attempt =
          new Attempt(
              1,
              i,
              WORKER,
              1,
              outcome,
              StopCause.NONE,
              ms,
              ms,
              endedMs,
              failed ? 1 : 0,
              0,
              message,
              false,
              Values.NONE,
              null,
              0,
              0,
              Usage.NONE);
      TaskState state = failed ? TaskState.FAILED : TaskState.SUCCEEDED;
      run =
          run.with(
              i, new Task(state, message, 0, List.of(attempt)), Change.of(i, 1, outcome, endedMs));
      ms = endedMs;
    }
    return fails
        ? run.ended(RunState.FAILED, "task " + STEPS.get(tasks - 1) + " failed: exit code 1", ms)
        : run.ended(RunState.SUCCEEDED, "", ms);
  }
}
