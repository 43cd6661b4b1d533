package dev.signalbox.rows.output;

import java.util.Arrays;
import java.util.List;

/** A typed value of a result row. */
public sealed interface Value {
  record Null() implements Value {
    public static final Null NULL = new Null();
  }

  record Bool(boolean value) implements Value {}

  record Int(long value) implements Value {}

  record Real(double value) implements Value {}

  record Bytes(byte[] value) implements Value {
    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes bytes && Arrays.equals(bytes.value, value);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(value);
    }
  }

  /** A value that no other variant holds without loss, as text in the format of its kind. */
  record Text(Kind kind, String value) implements Value {
    public static Text of(String value) {
      return new Text(Kind.STRING, value);
    }
  }

  record Array(List<Value> values) implements Value {
    public Array {
      values = List.copyOf(values);
    }
  }

  /** Temporal kinds use ISO 8601. The ordinals are part of the disk format. */
  enum Kind {
    STRING,
    DECIMAL,
    DATE,
    TIME,
    TIMESTAMP,
    TIMESTAMP_TZ,
    INTERVAL,
    UUID,
    JSON
  }
}
