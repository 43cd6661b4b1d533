package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/**
 * A loop item that only the worker reads: the element at {@code index} of the JSON array in a blob.
 */
public record StoredItem(Blob list, int index) {
  void write(ByteWriter out) {
    list.write(out);
    out.varint(index);
  }

  static StoredItem read(ByteReader in) {
    return new StoredItem(Blob.read(in), in.count(Bounds.RUN_TASKS_MAX));
  }
}
