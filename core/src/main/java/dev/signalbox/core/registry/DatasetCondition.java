package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.function.Predicate;

/**
 * The datasets that start a job: one dataset, or all or any of several conditions.
 *
 * @param dataset a full name; empty if it has parts
 */
public record DatasetCondition(String dataset, boolean all, List<DatasetCondition> parts) {
  public static final DatasetCondition NONE = anyOf(List.of());
  public static final int DATASETS_MAX = 100;
  public static final int DEPTH_MAX = 8;

  public DatasetCondition {
    parts = List.copyOf(parts);
  }

  public static DatasetCondition of(String dataset) {
    return new DatasetCondition(dataset, false, List.of());
  }

  public static DatasetCondition allOf(List<DatasetCondition> parts) {
    return new DatasetCondition("", true, parts);
  }

  public static DatasetCondition anyOf(List<DatasetCondition> parts) {
    return new DatasetCondition("", false, parts);
  }

  public boolean isNone() {
    return dataset.isEmpty() && parts.isEmpty();
  }

  public List<String> datasets() {
    return dataset.isEmpty()
        ? parts.stream().flatMap(part -> part.datasets().stream()).distinct().toList()
        : List.of(dataset);
  }

  public boolean holds(Predicate<String> ready) {
    if (!dataset.isEmpty()) {
      return ready.test(dataset);
    }
    return all
        ? parts.stream().allMatch(part -> part.holds(ready))
        : parts.stream().anyMatch(part -> part.holds(ready));
  }

  /** The datasets that are not ready and so keep the condition from being met. */
  public List<String> missing(Predicate<String> ready) {
    if (holds(ready)) {
      return List.of();
    }
    return dataset.isEmpty()
        ? parts.stream().flatMap(part -> part.missing(ready).stream()).distinct().toList()
        : List.of(dataset);
  }

  /** This condition without the "any" branches that do not contain the updated dataset. */
  public DatasetCondition through(String updated) {
    return datasets().contains(updated)
        ? new DatasetCondition(
            dataset,
            all,
            parts.stream()
                .filter(part -> all || part.datasets().contains(updated))
                .map(part -> part.through(updated))
                .toList())
        : this;
  }

  void write(ByteWriter out) {
    out.string(dataset).bool(all).list(parts, DatasetCondition::write);
  }

  static DatasetCondition read(ByteReader in, int depth) {
    if (depth > DEPTH_MAX) {
      throw new ByteReader.MalformedException("a condition that is nested too deeply");
    }
    return new DatasetCondition(in.string(), in.bool(), in.list(part -> read(part, depth + 1)));
  }

  /** A readable form, such as {@code orders and (eu or us)}. */
  @Override
  public String toString() {
    return dataset
        + String.join(
            all ? " and " : " or ",
            parts.stream()
                .map(part -> part.parts.size() > 1 ? "(" + part + ")" : part.toString())
                .toList());
  }
}
