package dev.signalbox.core.report;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.level.Feature;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The datasets that an attempt reports having read and updated. Names are relative to the job's
 * namespace. If the attempt failed, only {@code observations} is used.
 */
public record DatasetReport(
    List<String> reads, List<Announcement> updates, List<Observation> observations) {
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field OBSERVATIONS = FIELDS.field(1, Feature.CHECKS);

  public static final DatasetReport NONE = new DatasetReport(List.of(), List.of());

  /** Validates the report. Throws an {@link IllegalArgumentException} with a message for users. */
  public DatasetReport {
    reads = List.copyOf(reads);
    updates = List.copyOf(updates);
    observations = List.copyOf(observations);
    if (Math.max(reads.size(), updates.size()) > DatasetUse.NAMES_MAX) {
      throw new IllegalArgumentException(
          "a task reads and updates at most " + DatasetUse.NAMES_MAX + " datasets");
    }
    if (!Stream.concat(reads.stream(), updates.stream().map(Announcement::dataset))
        .allMatch(Bounds::isName)) {
      throw new IllegalArgumentException(
          "a task updates only datasets of its own namespace; omit the namespace");
    }
  }

  public DatasetReport(List<String> reads, List<Announcement> updates) {
    this(reads, updates, List.of());
  }

  public boolean isNone() {
    return !hasUse() && observations.isEmpty();
  }

  public boolean hasUse() {
    return !reads.isEmpty() || !updates.isEmpty();
  }

  /** Returns a copy with these observations instead, merged by dataset. */
  public DatasetReport with(List<Observation> others) {
    Map<String, Observation> merged = new TreeMap<>();
    others.forEach(each -> merged.merge(each.dataset(), each, Observation::and));
    return new DatasetReport(reads, updates, List.copyOf(merged.values()));
  }

  /** Returns a copy that has these updates, and no others. */
  public DatasetReport withUpdates(List<Announcement> others) {
    return new DatasetReport(reads, others, observations);
  }

  public DatasetReport withReads(List<String> others) {
    return new DatasetReport(others, updates, observations);
  }

  public DatasetUse use() {
    return new DatasetUse(reads, updates.stream().map(Announcement::dataset).toList());
  }

  public void write(ByteWriter out) {
    if (!observations.isEmpty()) {
      new TaggedFields()
          .put(OBSERVATIONS, value -> value.list(observations, Observation::write))
          .write(out);
    }
    out.uses(Feature.DATASETS).strings(reads, reads.size()).list(updates, Announcement::write);
  }

  public static DatasetReport read(ByteReader in) {
    List<Observation> observations =
        TaggedFields.read(in, FIELDS)
            .get(OBSERVATIONS)
            .map(value -> value.list(Observation::read))
            .orElse(List.of());
    return new DatasetReport(in.strings(), in.list(Announcement::read), observations);
  }
}
