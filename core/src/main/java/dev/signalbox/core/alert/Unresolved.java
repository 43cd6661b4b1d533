package dev.signalbox.core.alert;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import java.util.List;

/**
 * A job's unresolved failures at the time of an alert.
 *
 * @param runs the oldest few
 */
public record Unresolved(long count, List<Long> runs) {
  public static final Unresolved NONE = new Unresolved(0, List.of());
  private static final int RUNS_MAX = 5;

  public Unresolved {
    runs = List.copyOf(runs);
  }

  static Unresolved of(Failures failures, String job) {
    return new Unresolved(
        failures.count(job), failures.of(job).limit(RUNS_MAX).map(Failure::run).toList());
  }

  void write(ByteWriter out) {
    out.varint(count).list(runs, (run, to) -> to.varint(run));
  }

  static Unresolved read(ByteReader in) {
    return new Unresolved(in.varint(), in.list(ByteReader::varint));
  }
}
