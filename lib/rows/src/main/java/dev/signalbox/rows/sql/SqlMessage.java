package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import java.nio.charset.StandardCharsets;

/** One message in a SQL program's input stream. The text is a statement, or empty. */
public record SqlMessage(Kind kind, String text) {
  /** The maximum size of a message, excluding its four-byte big-endian length prefix. */
  public static final int BYTES_MAX = 4 * 1024 * 1024;

  /** Cancels the earlier statements that have not finished. It has no other effect. */
  public static final SqlMessage CANCEL = new SqlMessage(Kind.CANCEL, "");

  /** The message type. Its ordinal is sent as one byte before the text. */
  public enum Kind {
    STATEMENT,
    CANCEL
  }

  public static SqlMessage statement(String text) {
    return new SqlMessage(Kind.STATEMENT, text);
  }

  public byte[] toBytes() {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    ByteWriter out = new ByteWriter(utf8.length + 8);
    return out.i32(utf8.length + 1).u8(kind.ordinal()).raw(utf8, 0, utf8.length).toByteArray();
  }

  /** Expects no length prefix. Throws {@link MalformedException} for invalid bytes. */
  public static SqlMessage fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Kind kind = in.oneOf(Kind.values());
    return new SqlMessage(kind, new String(in.rest(), StandardCharsets.UTF_8));
  }
}
