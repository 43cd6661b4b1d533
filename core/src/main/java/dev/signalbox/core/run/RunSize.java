package dev.signalbox.core.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.Collection;
import java.util.Map;

/**
 * Estimates the memory of a live run: the characters of its submission (up to two million), an
 * overhead for their objects, and its attempts so far.
 */
public final class RunSize {
  private static final int RUN_BYTES = 500;
  private static final int TASK_BYTES = 300;
  private static final long TEXT_BYTES = 40;

  /** The size of an attempt, including its message and the state changes that it adds. */
  public static final int ATTEMPT_BYTES = 500;

  private RunSize() {}

  public static long of(Run run) {
    long bytes = of(run.submission(), run.spec());
    for (Task task : run.tasks()) {
      for (ChildTask child : task.children()) {
        bytes += child.bytes();
      }
      for (Attempt attempt : task.attempts()) {
        bytes += ATTEMPT_BYTES + texts(attempt.values().encoded());
      }
    }
    return bytes;
  }

  private static long of(Submission submission, JobSpec spec) {
    long bytes =
        RUN_BYTES
            + texts(submission.params())
            + texts(spec.params())
            // The assets of a registered job are in memory anyway, so they do not count.
            + (submission.origin().version() == 0 ? spec.assets().bytes() : 0)
            + text(submission.requestId());
    bytes += submission.origin().details().carryover().bytes();
    Reuse reuse = submission.origin().reuse();
    if (reuse != null) {
      bytes += reuse.valuesBytes() + (long) TASK_BYTES * reuse.results().size();
    }
    for (TaskSpec task : spec.tasks()) {
      bytes += TASK_BYTES + texts(task.needs()) + texts(task.env()) + action(task.action());
      bytes += task.options().isEmpty() ? 0 : TaskOption.bytes(task.withFiles(FileSpec.NONE));
      bytes += texts(task.runsOn()) + text(task.when().condition());
      bytes += texts(task.container().texts()) + texts(task.fanOut().items());
    }
    return bytes;
  }

  private static long action(Action action) {
    return texts(action.code())
        + (action instanceof Action.JobCall job
            ? text(job.name()) + texts(job.params())
            : texts(ActionCodec.storedTexts(action)));
  }

  public static long texts(Map<String, String> map) {
    return texts(map.keySet()) + texts(map.values());
  }

  private static long texts(Collection<String> texts) {
    long bytes = 0;
    for (String text : texts) {
      bytes += text(text);
    }
    return bytes;
  }

  private static long text(String text) {
    return TEXT_BYTES + text.length();
  }
}
