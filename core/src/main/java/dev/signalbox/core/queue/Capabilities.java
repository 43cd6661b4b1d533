package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** For each capability that a worker checked, why it lacks it; empty text if it has it. */
public record Capabilities(SortedMap<Capability, String> results) {
  public static final Capabilities NONE = new Capabilities(new TreeMap<>());
  private static final int PROBLEM_CHARS_MAX = 300;

  public Capabilities {
    var copy = new TreeMap<>(results);
    copy.replaceAll((_, problem) -> Bounds.cut(problem, PROBLEM_CHARS_MAX));
    results = Collections.unmodifiableSortedMap(copy);
  }

  /** The OS users that the worker can run tasks as. */
  public List<String> users() {
    return results.entrySet().stream()
        .filter(each -> each.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .filter(
            each -> each.kind() == Capability.Kind.USER || each.kind() == Capability.Kind.SQL_USER)
        .map(Capability::name)
        .distinct()
        .toList();
  }

  public List<String> problems() {
    return results.values().stream().filter(problem -> !problem.isEmpty()).distinct().toList();
  }

  /** A hash that is stable across processes, unlike the hash code of an enum. */
  public int hash() {
    ByteWriter out = new ByteWriter(64);
    write(out);
    return Arrays.hashCode(out.toByteArray());
  }

  public void write(ByteWriter out) {
    out.uses(Feature.WORKER_CAPABILITIES).varint(results.size());
    results.forEach((of, problem) -> out.u8(of.kind().ordinal()).string(of.name()).string(problem));
  }

  public static Capabilities read(ByteReader in) {
    SortedMap<Capability, String> results = new TreeMap<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      results.put(new Capability(in.oneOf(Capability.Kind.values()), in.string()), in.string());
    }
    return new Capabilities(results);
  }
}
