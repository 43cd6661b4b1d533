package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Times;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A unit of work inside a task's process, such as a dbt model. The process reports it, and no rule
 * of the run depends on it.
 *
 * @param name unique within its task
 * @param attempt the task's attempt that ran it; 0 if it succeeded in an earlier run
 * @param startedMs by the worker's clock
 * @param fingerprint identifies the work, so that a later attempt can leave it out
 * @param needs the names of other children, or {@link #SOURCE} and the name of an outside input
 * @param progress what the process wants a later attempt to know, whatever the child's state is
 */
public record ChildTask(
    String name,
    String kind,
    TaskState state,
    int attempt,
    long startedMs,
    long durationMs,
    String fingerprint,
    String message,
    List<String> needs,
    List<String> progress) {
  public static final String SOURCE = "source:";

  /** The kind of a Python step, which a later attempt reuses by its checkpoint. */
  public static final String STEP = "step";

  /** Prefixes an output line with a JSON array: a dbt node's name, a detail type, and values. */
  public static final String DETAIL = "[dbt.node] ";

  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field GRAPH = FIELDS.field(1, Feature.DBT_GRAPH);
  private static final int MESSAGE_CHARS_MAX = 200;
  private static final int OBJECT_BYTES = 200;
  private static final int ITEM_BYTES = 48;
  private static final Pattern REPORT =
      Pattern.compile(
          "(?s)\\[(\\S{1,128})] :: (RUNNING|SUCCEEDED|FAILED|SKIPPED|REUSED) (\\S{1,32}) (\\S+) ([0-9]{1,12})ms (\\S{1,32}) (.*)");

  public ChildTask {
    message = Bounds.cut(message, MESSAGE_CHARS_MAX);
    needs = List.copyOf(needs);
    progress = List.copyOf(progress);
  }

  public ChildTask(
      String name,
      String kind,
      TaskState state,
      int attempt,
      long startedMs,
      long durationMs,
      String fingerprint,
      String message) {
    this(
        name,
        kind,
        state,
        attempt,
        startedMs,
        durationMs,
        fingerprint,
        message,
        List.of(),
        List.of());
  }

  public ChildTask with(List<String> otherNeeds, List<String> otherProgress) {
    return new ChildTask(
        name,
        kind,
        state,
        attempt,
        startedMs,
        durationMs,
        fingerprint,
        message,
        otherNeeds,
        otherProgress);
  }

  /** Merges in the dependencies and progress from an earlier report of the same child. */
  ChildTask after(ChildTask earlier) {
    return with(
        needs.isEmpty() ? earlier.needs : needs,
        Stream.concat(earlier.progress.stream(), progress.stream()).distinct().toList());
  }

  /** Whether the child succeeded, but not with the project's current definition and inputs. */
  public boolean isOutdated() {
    return state == TaskState.SUCCEEDED && fingerprint.equals("-");
  }

  public boolean hasWarning() {
    return state == TaskState.SUCCEEDED && message.startsWith("warning:");
  }

  /** Whether a line of a dbt task's standard output is for Signalbox, and not for people. */
  public static boolean isInternal(String line) {
    return line.startsWith("[")
        && (line.startsWith(DETAIL)
            || line.startsWith("[dbt.tables] ")
            || REPORT.matcher(line).matches());
  }

  /** Parses the JSON array after the {@link #DETAIL} prefix; empty for other output lines. */
  public static List<String> detail(String line) {
    return line.startsWith(DETAIL)
        ? JsonArray.items(line.substring(DETAIL.length()).strip()).orElse(List.of())
        : List.of();
  }

  /** The dbt model or source that this dbt test checks; empty if there is none. */
  public Optional<String> subject() {
    return needs.stream().findFirst().filter(_ -> kind.equals("test") || kind.equals("unit_test"));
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

  /** The prefix of this child's lines in the attempt's log. */
  public String logPrefix() {
    return "[" + name + "] ";
  }

  public boolean isStep() {
    return kind.equals(STEP);
  }

  public boolean isReused() {
    return attempt == 0;
  }

  /** The approximate size in memory. */
  public long bytes() {
    return (long) OBJECT_BYTES + name.length() + message.length() + bytes(needs) + bytes(progress);
  }

  /** No stream, because each report measures all children of its task. */
  private static long bytes(List<String> items) {
    long bytes = 0;
    for (int i = 0; i < items.size(); i++) {
      bytes += ITEM_BYTES + (long) items.get(i).length();
    }
    return bytes;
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
        "the process ended without reporting its result",
        needs,
        progress);
  }

  public static void write(List<ChildTask> children, ByteWriter out) {
    out.varint(children.size());
    for (ChildTask child : children) {
      if (!child.needs.isEmpty() || !child.progress.isEmpty()) {
        new TaggedFields()
            .put(
                GRAPH,
                value ->
                    value
                        .strings(child.needs, child.needs.size())
                        .strings(child.progress, child.progress.size()))
            .write(out);
      }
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
      Optional<ByteReader> graph = TaggedFields.read(in, FIELDS).get(GRAPH);
      children.add(
          new ChildTask(
              in.string(),
              in.string(),
              in.oneOf(TaskState.values()),
              in.count(Integer.MAX_VALUE),
              in.varint(),
              in.varint(),
              in.string(),
              in.string(),
              graph.map(ByteReader::strings).orElse(List.of()),
              graph.map(ByteReader::strings).orElse(List.of())));
    }
    return children;
  }
}
