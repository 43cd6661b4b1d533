package dev.signalbox.core.alert;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;

/**
 * A job's unresolved failures at the time of an alert.
 *
 * @param runs the oldest few
 */
public record Unresolved(long count, List<Long> runs) {
  public static final Unresolved NONE = new Unresolved(0, List.of());

  public Unresolved {
    runs = List.copyOf(runs);
  }

  void write(ByteWriter out) {
    out.varint(count).list(runs, (run, to) -> to.varint(run));
  }

  static Unresolved read(ByteReader in) {
    return new Unresolved(in.varint(), in.list(ByteReader::varint));
  }
}
