package dev.signalbox.worker.output;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** How a secret may be written in a text. */
sealed interface SecretEncoding {
  /** The bytes to match. The text may have other bytes between them. */
  byte[] bytes();

  /** Marks the byte values with which a match can start. */
  default void begins(boolean[] first) {
    first[bytes()[0] & 0xff] = true;
  }

  /** The length of the match at this offset: 0 for none, or -1 if more text is needed. */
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

  /** Returns the match length, where {@code last} means that no more text follows. */
  default int lengthAt(byte[] text, int at, boolean last) {
    return lengthAt(text, at);
  }

  /** Like {@link #lengthAt(byte[], int)}, for only the secret's byte at index {@code number}. */
  default int take(int number, byte[] text, int at) {
    return text[at] == bytes()[number] ? 1 : 0;
  }

  record Plain(byte[] bytes) implements SecretEncoding {}

  /** A prefix of the secret followed by an ellipsis, as in a truncated message. */
  record Cut(byte[] bytes) implements SecretEncoding {
    private static final byte[] ELLIPSIS = "…".getBytes(StandardCharsets.UTF_8);

    @Override
    public int lengthAt(byte[] text, int at) {
      int same =
          Arrays.mismatch(
              text, at, Math.min(text.length, at + bytes.length), bytes, 0, bytes.length);
      if (same < 0) {
        // The whole secret matches, which the other encodings handle.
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

  /** The secret with any bytes percent-encoded, because URL encoders differ. */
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

  /** The secret with any bytes backslash-escaped, as in JSON and most string literals. */
  record Escaped(byte[] bytes) implements SecretEncoding {
    @Override
    public void begins(boolean[] first) {
      SecretEncoding.super.begins(first);
      first['\\'] = true;
    }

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

  /** The secret in Base64 or hexadecimal, possibly wrapped across lines. */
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

  /** A token's prefix and all following characters that can be part of a token or its encoding. */
  record Continued(SecretEncoding start) implements SecretEncoding {
    /** The longest match, which bounds the buffered output. Real tokens are much shorter. */
    private static final int BYTES_MAX = 32 * 1024;

    /** Base64 and hex encoders wrap lines of at least this length, so the token may continue. */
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
