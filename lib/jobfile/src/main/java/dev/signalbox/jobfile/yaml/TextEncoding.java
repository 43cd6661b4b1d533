package dev.signalbox.jobfile.yaml;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Detects the Unicode encoding of a text file from its first bytes, as YAML specifies. */
public final class TextEncoding {
  private TextEncoding() {}

  /** Converts UTF-16 and UTF-32 to UTF-8. Any other content is returned unchanged. */
  public static byte[] toUtf8(byte[] content) {
    Charset charset = detect(content);
    return charset.equals(StandardCharsets.UTF_8)
        ? content
        : decode(content, charset).map(t -> t.getBytes(StandardCharsets.UTF_8)).orElse(content);
  }

  /** The text without its byte order mark; empty if the bytes are not valid in the charset. */
  public static Optional<String> decode(byte[] content, Charset charset) {
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      return Optional.of(text.startsWith("\ufeff") ? text.substring(1) : text);
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static Charset detect(byte[] content) {
    if (content.length < Integer.BYTES) {
      return StandardCharsets.UTF_8;
    }
    int first = ByteBuffer.wrap(content).getInt();
    if (startsText(first)) {
      return StandardCharsets.UTF_32BE;
    }
    if (startsText(Integer.reverseBytes(first))) {
      return StandardCharsets.UTF_32LE;
    }
    char unit = ByteBuffer.wrap(content).getChar();
    if (startsText(unit)) {
      return StandardCharsets.UTF_16BE;
    }
    return startsText(Character.reverseBytes(unit))
        ? StandardCharsets.UTF_16LE
        : StandardCharsets.UTF_8;
  }

  /** A text file plausibly starts with a byte order mark or an ASCII character. */
  private static boolean startsText(int codePoint) {
    return codePoint == 0xfeff || (codePoint >= '\t' && codePoint <= '~');
  }
}
