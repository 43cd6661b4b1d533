package dev.signalbox.worker.output;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** How a secret may be written in a text. */
sealed interface SecretEncoding {
  /** What it is made of; the text may have more between. */
  byte[] bytes();

  /** Marks the bytes that it can begin with. */
  default void begins(boolean[] first) {
    first[bytes()[0] & 0xff] = true;
  }

  /**
   * How many bytes of the text are this secret, from a place on.
   *
   * @return 0 if it is not there, -1 if the text ends before that is known
   */
  default int lengthAt(byte[] text, int at) {
    int next = at;
    for (int i = 0; i < bytes().length; i++) {
      if (next >= text.length) {
        return -1;
      }
      int taken = take(i, text, next);
      if (taken <= 0) {
        return taken;
      }
      next += taken;
    }
    return next - at;
  }

  /** The same, where {@code last} says that nothing follows the text. */
  default int lengthAt(byte[] text, int at, boolean last) {
    return lengthAt(text, at);
  }

  /** How many bytes of the text are the one of this number; 0 and -1 as above. */
  default int take(int number, byte[] text, int at) {
    return text[at] == bytes()[number] ? 1 : 0;
  }

  /** As it is. */
  record Plain(byte[] bytes) implements SecretEncoding {}

  /** Its beginning before an ellipsis, as in a message that was shortened. */
  record Cut(byte[] bytes) implements SecretEncoding {
    private static final byte[] ELLIPSIS = "…".getBytes(StandardCharsets.UTF_8);

    @Override
    public int lengthAt(byte[] text, int at) {
      int same =
          Arrays.mismatch(
              text, at, Math.min(text.length, at + bytes.length), bytes, 0, bytes.length);
      if (same < 0) {
        // The other forms cover the whole secret.
        return 0;
      }
      if (same < Mask.BYTES_MIN) {
        return at + same == text.length ? -1 : 0;
      }
      int end = Math.min(text.length, at + same + ELLIPSIS.length);
      int found = Arrays.mismatch(text, at + same, end, ELLIPSIS, 0, ELLIPSIS.length);
      return found < 0 ? same : at + same + found == text.length ? -1 : 0;
    }
  }

  /** With any of its bytes as a percent sign and two digits: programs differ in which. */
  record InUrl(byte[] bytes) implements SecretEncoding {
    private static final int CODE_BYTES = 3;

    @Override
    public void begins(boolean[] first) {
      SecretEncoding.super.begins(first);
      first['%'] = true;
      first['+'] |= bytes[0] == ' ';
    }

    @Override
    public int take(int number, byte[] text, int at) {
      byte wanted = bytes[number];
      if (text[at] == '%') {
        for (int i = 1; i < CODE_BYTES; i++) {
          if (at + i >= text.length) {
            return -1;
          }
          int digit = wanted >> (i == 1 ? 4 : 0) & 0xf;
          if (Character.digit(text[at + i], 16) != digit) {
            return 0;
          }
        }
        return CODE_BYTES;
      }
      return text[at] == wanted || (wanted == ' ' && text[at] == '+') ? 1 : 0;
    }
  }

  /** With a backslash before any of its bytes, as in JSON and in most languages' literals. */
  record Escaped(byte[] bytes) implements SecretEncoding {
    @Override
    public int take(int number, byte[] text, int at) {
      if (text[at] != '\\') {
        return SecretEncoding.super.take(number, text, at);
      }
      if (at + 1 == text.length) {
        return -1;
      }
      int letter =
          switch (bytes[number]) {
            case '\n' -> 'n';
            case '\r' -> 'r';
            case '\t' -> 't';
            default -> bytes[number];
          };
      return text[at + 1] == letter ? 2 : 0;
    }
  }

  /** Its base64 or its hexadecimal digits, which programs write in lines. */
  record Wrapped(byte[] bytes) implements SecretEncoding {
    @Override
    public int take(int number, byte[] text, int at) {
      int next = at;
      while (number > 0 && next < text.length && (text[next] == '\n' || text[next] == '\r')) {
        next++;
      }
      return next == text.length ? -1 : text[next] == bytes[number] ? next - at + 1 : 0;
    }
  }

  /**
   * The start of a token, and with it all following characters that a token or its encoding has.
   */
  record Continued(SecretEncoding start) implements SecretEncoding {
    /** Far more than a token has. It limits what is held back. */
    private static final int BYTES_MAX = 32 * 1024;

    /** Encoders break their lines at this length or a greater one. */
    private static final int FULL_LINE_BYTES = 60;

    @Override
    public byte[] bytes() {
      return start.bytes();
    }

    @Override
    public void begins(boolean[] first) {
      start.begins(first);
    }

    @Override
    public int lengthAt(byte[] text, int at, boolean last) {
      int length = start.lengthAt(text, at);
      if (length <= 0) {
        return length;
      }
      int end = at + length;
      int lineStart = at;
      for (int next = at; next - at < BYTES_MAX; next++) {
        if (next == text.length) {
          return last ? end - at : -1;
        }
        boolean inStart = next < at + length;
        if (text[next] == '\n'
            && (inStart || (start instanceof Wrapped && next - lineStart >= FULL_LINE_BYTES))) {
          lineStart = next + 1;
        } else if (isTokenByte(text[next])) {
          end = Math.max(end, next + 1);
        } else if (!inStart) {
          break;
        }
      }
      return end - at;
    }

    private static boolean isTokenByte(byte b) {
      return b > 0 && (Character.isLetterOrDigit(b) || "_-.+/=%".indexOf(b) >= 0);
    }
  }
}
