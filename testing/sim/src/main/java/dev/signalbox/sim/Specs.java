package dev.signalbox.sim;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Generates random submissions, all of which eventually finish. */
final class Specs {
  static final String UNLUCKY = "unlucky";
  private static final long GRACE_MS = 400;

  private final World world;

  Specs(World world) {
    this.world = world;
  }

  /**
   * Generates a submission.
   *
   * @param fetchTimeoutMs if positive and the run is not fetched, its tasks may hang
   */
  Submission submission(String requestId, long fetchTimeoutMs, boolean fetched) {
    int count = world.chance(0.6) ? 1 : 2 + world.below(4);
    long runTimeoutMs = world.chance(0.15) ? 500 + world.below(5_000) : 0;
    boolean mayHang = runTimeoutMs > 0 || (fetchTimeoutMs > 0 && !fetched);
    List<TaskSpec> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tasks.add(task(i, mayHang));
    }
    if (world.chance(0.1)) {
      tasks.add(other(count));
    }
    JobSpec spec =
        new JobSpec("job", Map.of(), world.chance(0.3) ? "small" : "default", runTimeoutMs, tasks);
    int priority = world.below(11) - 5;
    return new Submission(spec, Map.of(), priority, fetchTimeoutMs, Cause.MANUAL, requestId);
  }

  /** Generates a task that runs a nested job, which may not be registered. */
  private TaskSpec other(int tasks) {
    Action job = new Action.NestedJob(JobClients.name(world.below(JobClients.JOBS)), Map.of());
    TaskSpec task = TaskSpec.of("other", job);
    return world.chance(0.5) ? task : task.withNeeds("t" + world.below(tasks));
  }

  /** Generates a submission that fails hundreds of times with long messages. */
  static Submission unlucky(String requestId) {
    RetryPolicy often = new RetryPolicy(Bounds.RETRIES_MAX, 0, 1, 0, 0);
    Action fails = new Action.Fake("wait 300ms\nfail " + "€".repeat(Bounds.MESSAGE_CHARS_MAX));
    TaskSpec[] tasks = new TaskSpec[6];
    for (int i = 0; i < tasks.length; i++) {
      tasks[i] = TaskSpec.of("t" + i, fails).withRetry(often);
    }
    return Submission.of(JobSpec.of(UNLUCKY, tasks)).withRequestId(requestId);
  }

  private TaskSpec task(int index, boolean mayHang) {
    List<String> needs = new ArrayList<>();
    for (int i = 0; i < index; i++) {
      if (world.chance(0.4)) {
        needs.add("t" + i);
      }
    }
    long timeoutMs = world.chance(0.2) ? 100 + world.below(2_000) : 0;
    RetryPolicy retry =
        world.chance(0.5)
            ? RetryPolicy.NONE
            : new RetryPolicy(
                1 + world.below(3), world.chance(0.5) ? 0 : world.below(800), 2, 0, 0.5);
    TaskSpec task =
        new TaskSpec(
            "t" + index,
            needs,
            new Action.Fake(script(mayHang || timeoutMs > 0)),
            Map.of(),
            "",
            retry,
            timeoutMs,
            GRACE_MS,
            ResourceLimits.NONE,
            false);
    String condition = world.chance(0.8) ? "" : world.chance(0.5) ? "1 > 2" : "2 > 1";
    return task.withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, condition))
        .withFanOut(
            world.chance(0.85)
                ? FanOut.NONE
                : FanOut.of(
                    List.of("a", "b", "c", "d").subList(0, world.below(5)), world.below(3)));
  }

  private String script(boolean mayHang) {
    String begin = world.chance(0.3) ? "log hello\n" : "";
    String stubborn = world.chance(0.2) ? "stubborn\n" : "";
    String wait = "wait " + world.below(world.chance(0.3) ? 3_000 : 300) + "ms\n";
    String end =
        switch (world.below(10)) {
          case 0, 1 -> "exit 1";
          case 2 -> "lost";
          case 3 -> "signal 11";
          case 4 -> mayHang ? "hang" : "fail no luck";
          default -> "exit 0";
        };
    return begin + stubborn + wait + end;
  }
}
