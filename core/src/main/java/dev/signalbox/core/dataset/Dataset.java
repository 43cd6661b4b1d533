package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.function.Function;

/**
 * A dataset that has been updated.
 *
 * @param updates the latest ones, oldest first
 * @param freshMs the time of the last update, ignoring updates of windows older than the newest
 */
public record Dataset(List<DatasetUpdate> updates, Coverage coverage, long freshMs)
    implements DatasetRecord {
  static final int KIND = 1;
  static final int WITH_FRESH_TIME = 8;

  public Dataset {
    updates = List.copyOf(updates);
    if (updates.isEmpty()) {
      throw new IllegalArgumentException("a dataset without an update");
    }
  }

  @Override
  public String name() {
    return last().dataset();
  }

  public DatasetUpdate last() {
    return updates.getLast();
  }

  long bytes() {
    long bytes = 0;
    for (DatasetUpdate update : updates) {
      bytes += update.bytes();
    }
    return bytes;
  }

  void write(ByteWriter out) {
    boolean plain = freshMs == last().timeMs();
    coverage.write(out.u8(plain ? KIND : WITH_FRESH_TIME).list(updates, DatasetUpdate::write));
    if (!plain) {
      out.varint(freshMs);
    }
  }

  static Dataset read(ByteReader in, int kind, Function<ByteReader, DatasetUpdate> update) {
    List<DatasetUpdate> updates = in.list(update);
    Coverage coverage = Coverage.read(in);
    return new Dataset(
        updates,
        coverage,
        kind == KIND && !updates.isEmpty() ? updates.getLast().timeMs() : in.varint());
  }
}
