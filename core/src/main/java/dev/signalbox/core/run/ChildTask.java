package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Times;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A unit of work inside a task's process, such as a dbt model. The process reports it, and no rule
 * of the run depends on it.
 *
 * @param name unique within its task
 * @param attempt the task's attempt that ran it; 0 if it succeeded in an earlier run
 * @param startedMs by the worker's clock
 * @param fingerprint identifies the work, so that a later attempt can leave it out
 */
public record ChildTask(
    String name,
    String kind,
    TaskState state,
    int attempt,
    long startedMs,
    long durationMs,
    String fingerprint,
    String message) {
  private static final int MESSAGE_CHARS_MAX = 200;
  private static final int OBJECT_BYTES = 200;
  private static final Pattern REPORT =
      Pattern.compile(
          "(?s)\\[(\\S{1,128})] :: (RUNNING|SUCCEEDED|FAILED|SKIPPED|REUSED) (\\S{1,32}) (\\S+) ([0-9]{1,12})ms (\\S{1,32}) (.*)");

  public ChildTask {
    message = Bounds.cut(message, MESSAGE_CHARS_MAX);
  }

  /** Reads a line of the attempt's standard output; empty if it is not a report. */
  public static Optional<ChildTask> parse(String line, int attempt) {
    Matcher report = REPORT.matcher(line);
    if (!report.matches()) {
      return Optional.empty();
    }
    boolean reused = report.group(2).equals("REUSED");
    return Optional.of(
        new ChildTask(
            report.group(1),
            report.group(3),
            reused ? TaskState.SUCCEEDED : TaskState.valueOf(report.group(2)),
            reused ? 0 : attempt,
            Math.max(0, Times.parse(report.group(4), ZoneOffset.UTC).orElse(0)),
            Long.parseLong(report.group(5)),
            report.group(6),
            report.group(7).strip()));
  }

  /** What each of its lines in the attempt's log starts with. */
  public String logPrefix() {
    return "[" + name + "] ";
  }

  public boolean isReused() {
    return attempt == 0;
  }

  /** Its size in memory, roughly. */
  public long bytes() {
    return (long) OBJECT_BYTES + name.length() + message.length();
  }

  /** The same child after its process has ended without reporting its end. */
  ChildTask interrupted(Attempt ended) {
    return new ChildTask(
        name,
        kind,
        TaskState.CANCELLED,
        attempt,
        startedMs,
        Math.max(0, ended.endedMs() - startedMs),
        fingerprint,
        "the process ended without reporting its result");
  }

  public static void write(List<ChildTask> children, ByteWriter out) {
    out.varint(children.size());
    for (ChildTask child : children) {
      out.string(child.name).string(child.kind).u8(child.state.ordinal()).varint(child.attempt);
      out.varint(child.startedMs)
          .varint(child.durationMs)
          .string(child.fingerprint)
          .string(child.message);
    }
  }

  public static List<ChildTask> read(ByteReader in) {
    List<ChildTask> children = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      children.add(
          new ChildTask(
              in.string(),
              in.string(),
              in.oneOf(TaskState.values()),
              in.count(Integer.MAX_VALUE),
              in.varint(),
              in.varint(),
              in.string(),
              in.string()));
    }
    return children;
  }
}
