package dev.signalbox.core.report;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a copy reports of its replica in its outputs, and passes on as its update's fields. */
public final class ReplicaFacts {
  /** The field with the source table's name. The others count only beside it. */
  public static final String SOURCE = "replica_of";

  /** The {@link ChangedTimes} since the last recorded {@link #SEQUENCE}. */
  public static final String CHANGED = "changed";

  /** Counts the copies of a table that has a date column. */
  public static final String SEQUENCE = "sequence";

  /** When all values were last compared or copied. */
  public static final String VERIFIED = "verified";

  /** The rows that this run's verification has corrected. */
  public static final String MISSED = "missed";

  /** The {@link ChangedTimes} of other windows, from which rows have moved to the copy's own. */
  public static final String MOVED = "moved";

  /** The output with the earlier cursors of the changed rows, if a table has no date column. */
  public static final String REWRITTEN = "rewritten";

  /** Marks the update of a copy that has read only the rows from its cursor's position on. */
  public static final String BY_CURSOR = "by_cursor";

  /** The output that says whether the whole table was read. */
  public static final String FULL = "full";

  /** Marks the update of an earlier window that has had no copy of its own. */
  public static final String MADE_UP = "made_up";

  /** A staging table's field with the updates that it has read: {@code orders:12,items:7}. */
  private static final String STAGED_FROM = "staged_from";

  /** The output with the positions of the early checks that have run, with commas. */
  public static final String CHECKED = "checked";

  /** The output of a task whose table has left the source. */
  public static final String GONE = "gone";

  private static final int NAME_CHARS_MAX = 64;
  private static final Pattern INPUT = Pattern.compile("([^:]+):(\\d{1,18})");

  private ReplicaFacts() {}

  /** The replica's dataset, without a namespace. Empty for a loop that is not expanded yet. */
  public static Optional<String> dataset(TaskSpec task) {
    String source = task.get(TaskOption.TABLE_SOURCE);
    return (task.action() instanceof Action.Copy copy
            && !source.isEmpty()
            && copy.target().replicates())
        ? TableDataset.name(source, copy.target().targetTable().replace("\"", ""))
        : Optional.empty();
  }

  static Map<String, String> fields(Replication task, Values outputs) {
    Map<String, String> fields = new TreeMap<>();
    fields.put(SOURCE, Bounds.cut(task.tables().getFirst(), NAME_CHARS_MAX));
    for (String name : List.of(CHANGED, SEQUENCE, VERIFIED, MISSED, MOVED)) {
      outputs.text(name).ifPresent(text -> fields.put(name, text));
    }
    if (!task.cursors().isEmpty() && outputs.text(FULL).filter("false"::equals).isPresent()) {
      fields.put(BY_CURSOR, "true");
    }
    if (Announcement.bytes(fields) > Announcement.FIELDS_BYTES_MAX) {
      fields.keySet().retainAll(List.of(SOURCE));
    }
    return fields;
  }

  /** The fields for an earlier window that the copy with these fields makes up for. */
  public static Map<String, String> madeUp(Map<String, String> own) {
    Map<String, String> fields = new TreeMap<>(own);
    fields.keySet().retainAll(List.of(SOURCE, SEQUENCE, STAGED_FROM));
    fields.put(MADE_UP, "true");
    return fields;
  }

  /** Empty unless the update is a replica's, and has the field. */
  public static Optional<String> field(Announcement update, String name) {
    return Optional.ofNullable(update.fields().get(name))
        .filter(_ -> update.fields().containsKey(SOURCE));
  }

  /** The update of a staging table. It stays as it is if the fields do not fit. */
  public static Announcement staged(
      Announcement update, Map<String, Long> read, ChangedTimes changes) {
    Map<String, String> fields = new TreeMap<>(update.fields());
    fields.put(CHANGED, changes.text());
    fields.put(
        STAGED_FROM,
        read.entrySet().stream()
            .map(input -> input.getKey() + ":" + Math.max(0, input.getValue()))
            .collect(Collectors.joining(",")));
    return (fields.size() > Announcement.FIELDS_MAX
            || Announcement.bytes(fields) > Announcement.FIELDS_BYTES_MAX
            || update.fields().containsKey(CHANGED))
        ? update
        : new Announcement(update.dataset(), update.window(), fields);
  }

  /** By input, the last update that a staging table has read. Empty for any other update. */
  public static Map<String, Long> stagedFrom(Announcement update) {
    Map<String, Long> read = new TreeMap<>();
    for (String item : update.fields().getOrDefault(STAGED_FROM, "").split(",", -1)) {
      Matcher input = INPUT.matcher(item);
      if (input.matches()) {
        read.put(input.group(1), Long.parseLong(input.group(2)));
      }
    }
    return read;
  }

  /** Whether the update is a replica's or a staging table's. */
  public static boolean isCopy(Announcement update) {
    return update.fields().containsKey(SOURCE) || update.fields().containsKey(STAGED_FROM);
  }

  /** Empty unless the update is of a replica with a date column, or of its staging table. */
  public static Optional<ChangedTimes> changes(Announcement update) {
    return (field(update, SEQUENCE).isPresent() || update.fields().containsKey(STAGED_FROM))
        ? Optional.of(ChangedTimes.parse(update.fields().getOrDefault(CHANGED, "")))
        : Optional.empty();
  }
}
