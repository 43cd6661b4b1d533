package dev.signalbox.sql.split;

/** Turns offsets in chars into offsets in bytes of UTF-8, in one walk over the text. */
public final class Utf8Offsets {
  private final String text;
  private int chars;
  private int bytes;

  public Utf8Offsets(String text) {
    this.text = text;
  }

  /** The offset must not split a surrogate pair, or be less than in the previous call. */
  public int of(int offset) {
    if (offset < chars) {
      throw new IllegalArgumentException("offset " + offset + " was passed: " + chars);
    }
    while (chars < offset) {
      char c = text.charAt(chars++);
      // A surrogate pair takes four bytes, so each half counts as two.
      bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
    }
    return bytes;
  }
}
