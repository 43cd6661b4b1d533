package dev.signalbox.worker.supervisor.protocol;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Optional fields at the end of a message or journal entry, each with a tag, length and value.
 * Older readers skip them, and newer readers use defaults for missing ones. Tags are never reused.
 */
public final class TaggedFields {
  private final Map<Integer, ByteReader> byTag = new HashMap<>();

  TaggedFields(ByteReader in) {
    while (in.remaining() > 0) {
      int tag = in.count(Integer.MAX_VALUE);
      byTag.put(tag, in.slice(in.count(in.remaining())));
    }
  }

  Optional<ByteReader> get(int tag) {
    return Optional.ofNullable(byTag.get(tag));
  }

  /** Appends a field; nothing but fields may follow. */
  public static void write(int tag, ByteWriter value, ByteWriter out) {
    out.varint(tag).varint(value.size()).raw(value.array(), 0, value.size());
  }
}
