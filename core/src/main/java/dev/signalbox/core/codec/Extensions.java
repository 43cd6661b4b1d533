package dev.signalbox.core.codec;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The tagged fields of a stored record. Every new field goes here; positional layouts are frozen.
 *
 * <p>The block precedes the record: {@code 80 00}, a count, then tag, length and value of each
 * field in tag order. {@link ByteWriter} never writes {@code 80 00} for a number or a length, so
 * the block can precede any record that starts with one of those, or with a byte below 128.
 *
 * <p>Leave out a field that has its default value. A record without fields has no block, so its
 * bytes, and the hashes of requests and states, stay those of earlier releases.
 */
public final class Extensions {
  private static final int MARKER = 0x80;

  /**
   * A field of one kind of record.
   *
   * @param tag unique within that kind, and never reused
   * @param feature a command that contains the field is rejected below this feature's level
   */
  public record Field(int tag, Feature feature) {}

  private final SortedMap<Field, byte[]> values =
      new TreeMap<>(Comparator.comparingInt(Field::tag));

  private final List<Feature> nested = new ArrayList<>();

  public Extensions put(Field field, Consumer<ByteWriter> value) {
    ByteWriter out = new ByteWriter(16);
    value.accept(out);
    out.newestFeature().ifPresent(nested::add);
    values.put(field, out.toByteArray());
    return this;
  }

  public Optional<ByteReader> get(Field field) {
    return Optional.ofNullable(values.get(field)).map(ByteReader::new);
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  public void write(ByteWriter out) {
    if (!values.isEmpty()) {
      nested.forEach(out::uses);
      out.u8(MARKER).u8(0).varint(values.size());
      values.forEach((field, value) -> out.uses(field.feature()).varint(field.tag()).bytes(value));
    }
  }

  /**
   * Reads the block, if the record has one.
   *
   * @throws MalformedException for an unknown tag, because skipping it would lose data
   */
  public static Extensions read(ByteReader in, List<Field> known) {
    Extensions read = new Extensions();
    long previous = -1;
    for (int count = in.skipIf(MARKER, 0) ? in.count(in.remaining()) : 0; count > 0; count--) {
      long tag = in.varint();
      Optional<Field> field = known.stream().filter(each -> each.tag() == tag).findFirst();
      if (field.isEmpty() || tag <= previous) {
        throw new MalformedException("an unknown or misplaced field with tag " + tag);
      }
      read.values.put(field.get(), in.bytes());
      previous = tag;
    }
    return read;
  }
}
