package dev.signalbox.core.text;

import dev.signalbox.core.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Writes JSON strings, with the short escapes such as {@code \n}. */
public final class JsonString {
  private JsonString() {}

  public static void quote(String text, StringBuilder json) {
    json.append('"');
    if (isPlain(text)) {
      json.append(text);
    } else {
      text.chars().forEach(c -> append((char) c, json));
    }
    json.append('"');
  }

  /** Appends UTF-8 bytes with JSON escapes and no quotes. The range may split a character. */
  public static void escape(byte[] utf8, int offset, int count, ByteWriter json) {
    int from = offset;
    int end = offset + count;
    for (int at = offset; at < end; at++) {
      byte b = utf8[at];
      if (b >= 0 && isSpecial((char) b)) {
        byte[] escaped = escaped((char) b).getBytes(StandardCharsets.US_ASCII);
        json.raw(utf8, from, at - from).raw(escaped, 0, escaped.length);
        from = at + 1;
      }
    }
    json.raw(utf8, from, end - from);
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isSpecial(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSpecial(char c) {
    return c < ' ' || c == '"' || c == '\\';
  }

  private static void append(char c, StringBuilder json) {
    if (isSpecial(c)) {
      json.append(escaped(c));
    } else {
      json.append(c);
    }
  }

  private static String escaped(char c) {
    return switch (c) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '\b' -> "\\b";
      case '\t' -> "\\t";
      case '\n' -> "\\n";
      case '\f' -> "\\f";
      case '\r' -> "\\r";
      default -> "\\u00" + HexFormat.of().withUpperCase().toHexDigits((byte) c);
    };
  }
}
