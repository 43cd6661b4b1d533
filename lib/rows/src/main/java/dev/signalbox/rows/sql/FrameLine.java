package dev.signalbox.rows.sql;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Base64;
import java.util.Optional;

/**
 * How frames travel in the log of a container, which is made for lines of text. All other lines
 * there are for people.
 *
 * @param offset how many bytes of frames came before: a reader notices what is missing
 * @param bytes the next ones, cut anywhere
 */
public record FrameLine(Kind kind, long offset, byte[] bytes) {
  /** Keeps a line below the 16 KiB at which runtimes cut it, and may put another in between. */
  public static final int BYTES_MAX = 9 * 1024;

  /** The variable that says how many bytes the log may have, where it must not be rotated. */
  public static final String LOG_BYTES_VARIABLE = "SIGNALBOX_SQL_LOG_BYTES";

  /** The file with the lines beyond that. The child ends when its reader has removed it. */
  public static final String SPOOL_FILE = "/tmp/signalbox-rows";

  private static final String PREFIX = "#signalbox ";

  /** What a line says. */
  public enum Kind {
    DATA,
    /** The next lines are in {@link #SPOOL_FILE}. */
    SPOOL,
    END
  }

  /** With its line feed. */
  public byte[] encode() {
    String data = Base64.getEncoder().encodeToString(bytes);
    return (PREFIX + kind + " " + offset + " " + data + "\n").getBytes(US_ASCII);
  }

  /** Empty if it is any other line. */
  public static Optional<FrameLine> decode(byte[] line) {
    String text = new String(line, US_ASCII);
    String[] parts = text.split(" ", 4);
    if (!text.startsWith(PREFIX) || !text.endsWith("\n") || parts.length < 4) {
      return Optional.empty();
    }
    try {
      byte[] data = Base64.getDecoder().decode(parts[3].strip());
      return Optional.of(new FrameLine(Kind.valueOf(parts[1]), Long.parseLong(parts[2]), data));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
