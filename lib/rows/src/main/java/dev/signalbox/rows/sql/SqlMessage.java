package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import java.nio.charset.StandardCharsets;

/**
 * What the input of a SQL program consists of, one after the other.
 *
 * @param kind what to do
 * @param text the statement; empty if there is none
 */
public record SqlMessage(Kind kind, String text) {
  /** Without the four bytes of the length, which come first, most significant first. */
  public static final int BYTES_MAX = 4 * 1024 * 1024;

  /** Ends the statements before it that have not ended yet, and nothing else. */
  public static final SqlMessage CANCEL = new SqlMessage(Kind.CANCEL, "");

  /** A byte before the text; ordinals are what travels. */
  public enum Kind {
    STATEMENT,
    CANCEL
  }

  /** Runs a statement on the program's connection. */
  public static SqlMessage statement(String text) {
    return new SqlMessage(Kind.STATEMENT, text);
  }

  public byte[] toBytes() {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    ByteWriter out = new ByteWriter(utf8.length + 8);
    return out.i32(utf8.length + 1).u8(kind.ordinal()).raw(utf8, 0, utf8.length).toByteArray();
  }

  /**
   * Reads what {@link #toBytes} wrote after the length.
   *
   * @throws MalformedException if the bytes are no message
   */
  public static SqlMessage fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Kind kind = in.oneOf(Kind.values());
    return new SqlMessage(kind, new String(in.rest(), StandardCharsets.UTF_8));
  }
}
