package dev.signalbox.sim.job;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Generates submissions in which one size or count is at its limit. */
public final class LargestSpecs {
  private static final List<String> CHARACTERS = List.of("x", "é", "€", "😀");
  private static final JobSpec PLAIN = JobSpec.of("plain", TaskSpec.of("t0", fake("exit 0")));

  public static final String UNLUCKY = "unlucky";

  private final World world;

  public LargestSpecs(World world) {
    this.world = world;
  }

  public Submission submission(String requestId) {
    Submission made =
        switch (world.below(6)) {
          case 0 -> of(PLAIN, Map.of(), longId(requestId));
          case 1 -> of(longNames(), Map.of(), requestId);
          case 2 -> of(PLAIN, manyParams(), requestId);
          case 3 -> of(PLAIN, longParams(requestId), requestId);
          case 4 -> of(manyTasks(), Map.of(), requestId);
          default -> of(longScript(), Map.of(), requestId);
        };
    Violation.unless(
        SubmissionCheck.check(made).isEmpty(), "limits: %s", SubmissionCheck.check(made));
    return made;
  }

  private static Submission of(JobSpec spec, Map<String, String> params, String requestId) {
    return new Submission(spec, params, 0, 0, Cause.MANUAL, requestId);
  }

  private static Action fake(String script) {
    return new Action.Fake(script);
  }

  /** A text of exactly this many UTF-8 bytes, in characters of a random width. */
  private String text(int bytes) {
    String character = world.pick(CHARACTERS);
    int width = Bounds.bytes(character);
    return character.repeat(bytes / width) + "x".repeat(bytes % width);
  }

  private String longId(String requestId) {
    return requestId.isEmpty()
        ? ""
        : requestId + text(Bounds.REQUEST_ID_BYTES_MAX - Bounds.bytes(requestId));
  }

  private static JobSpec longNames() {
    String name = "n".repeat(Bounds.NAME_CHARS_MAX);
    return JobSpec.of(name + "/" + name, TaskSpec.of(name, fake("log a\nexit 1")));
  }

  private Map<String, String> manyParams() {
    Map<String, String> params = new TreeMap<>();
    for (int i = 0; i < Bounds.PARAMS_MAX; i++) {
      params.put("P" + i, text(i));
    }
    return params;
  }

  /** Parameters that bring the submission's total text size exactly to its limit. */
  private Map<String, String> longParams(String requestId) {
    Map<String, String> params = new TreeMap<>();
    String whole = text(Bounds.VALUE_BYTES_MAX);
    while (SubmissionCheck.check(of(PLAIN, params, requestId)).isEmpty()) {
      params.put("P" + params.size(), whole);
    }
    String last = "P" + (params.size() - 1);
    int fits = 0;
    int tooLong = Bounds.VALUE_BYTES_MAX;
    while (tooLong - fits > 1) {
      int tried = (fits + tooLong) / 2;
      params.put(last, "x".repeat(tried));
      if (SubmissionCheck.check(of(PLAIN, params, requestId)).isEmpty()) {
        fits = tried;
      } else {
        tooLong = tried;
      }
    }
    params.put(last, "x".repeat(fits));
    return params;
  }

  /** A job with the maximum number of tasks. The first fails, and the others depend on it. */
  private static JobSpec manyTasks() {
    List<TaskSpec> tasks = new ArrayList<>(List.of(TaskSpec.of("t0", fake("exit 1"))));
    while (tasks.size() < Bounds.TASKS_MAX) {
      tasks.add(TaskSpec.of("t" + tasks.size(), fake("exit 0")).withNeeds("t0"));
    }
    return JobSpec.of("many", tasks.toArray(TaskSpec[]::new));
  }

  private JobSpec longScript() {
    String log = "log ";
    return JobSpec.of("log", TaskSpec.of("t0", fake(log + text(Bounds.VALUE_BYTES_MAX - 4))));
  }

  /** Generates a submission that fails hundreds of times with long messages. */
  public static Submission unlucky(String requestId) {
    RetryPolicy often = new RetryPolicy(Bounds.RETRIES_MAX, 0, 1, 0, 0);
    Action fails = new Action.Fake("wait 300ms\nfail " + "€".repeat(Bounds.MESSAGE_CHARS_MAX));
    TaskSpec[] tasks = new TaskSpec[6];
    for (int i = 0; i < tasks.length; i++) {
      tasks[i] = TaskSpec.of("t" + i, fails).withRetry(often);
    }
    return Submission.of(JobSpec.of(UNLUCKY, tasks)).withRequestId(requestId);
  }
}
