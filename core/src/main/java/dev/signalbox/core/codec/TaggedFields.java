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
public final class TaggedFields {
  private static final int MARKER = 0x80;

  /** A field of one kind of record. Only a {@link Schema} creates one. */
  public static final class Field {
    private final int tag;
    private final Feature feature;

    private Field(int tag, Feature feature) {
      this.tag = tag;
      this.feature = feature;
    }

    public int tag() {
      return tag;
    }

    public Feature feature() {
      return feature;
    }
  }

  /** The fields of one kind of record. Its codec declares them all while its class is loaded. */
  public static final class Schema {
    private final SortedMap<Long, Field> byTag = new TreeMap<>();

    /**
     * Declares a field.
     *
     * @param tag never reused, not even after its field is removed
     * @param feature a command that contains the field is rejected below this feature's level
     * @throws IllegalArgumentException if another field has the tag
     */
    public Field field(int tag, Feature feature) {
      Field field = new Field(tag, feature);
      if (byTag.putIfAbsent((long) tag, field) != null) {
        throw new IllegalArgumentException(
            "two stored fields have the tag %d; the next unused tag is %d"
                .formatted(tag, byTag.lastKey() + 1));
      }
      return field;
    }
  }

  private final SortedMap<Field, byte[]> values =
      new TreeMap<>(Comparator.comparingInt(Field::tag));

  private final List<Feature> nested = new ArrayList<>();

  public TaggedFields put(Field field, Consumer<ByteWriter> value) {
    ByteWriter out = new ByteWriter(16);
    value.accept(out);
    out.newestFeature().ifPresent(nested::add);
    values.put(field, out.toByteArray());
    return this;
  }

  public TaggedFields copy() {
    TaggedFields copy = new TaggedFields();
    copy.values.putAll(values);
    copy.nested.addAll(nested);
    return copy;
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
      values.forEach((field, value) -> out.uses(field.feature).varint(field.tag()).bytes(value));
    }
  }

  /** Reads the block, if any. An unknown tag is malformed: skipping it would lose data. */
  public static TaggedFields read(ByteReader in, Schema schema) {
    TaggedFields read = new TaggedFields();
    long previous = -1;
    for (int count = in.skipIf(MARKER, 0) ? in.count(in.remaining()) : 0; count > 0; count--) {
      long tag = in.varint();
      Field field = schema.byTag.get(tag);
      if (field == null || tag <= previous) {
        throw new MalformedException("an unknown or misplaced field with tag " + tag);
      }
      read.values.put(field, in.bytes());
      previous = tag;
    }
    return read;
  }
}
