package dev.signalbox.rows.sql;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Base64;
import java.util.Optional;

/**
 * A chunk of binary task output, encoded as one line of a container's text-only log. All other
 * lines in that log are human-readable output.
 *
 * @param offset the number of output bytes before this chunk, so that a reader can detect gaps
 * @param bytes the chunk, which may start or end in the middle of an output record
 */
public record FrameLine(Kind kind, long offset, byte[] bytes) {
  /**
   * The maximum chunk size. It keeps an encoded line below 16 KiB, where container runtimes split a
   * line and may interleave another one.
   */
  public static final int BYTES_MAX = 9 * 1024;

  /**
   * The environment variable that limits how many bytes the SQL process writes to its container's
   * log. It is set where log rotation would lose output. Further lines go to {@link #SPOOL_FILE}.
   */
  public static final String LOG_BYTES_VARIABLE = "SIGNALBOX_SQL_LOG_BYTES";

  /** Holds the lines beyond the log's limit. The SQL process exits once the reader deletes it. */
  public static final String SPOOL_FILE = "/tmp/signalbox-rows";

  private static final String PREFIX = "#signalbox ";

  public enum Kind {
    DATA,
    /** The next lines are in {@link #SPOOL_FILE}. */
    SPOOL,
    END
  }

  /** Returns the line, including its line feed. */
  public byte[] encode() {
    String data = Base64.getEncoder().encodeToString(bytes);
    return (PREFIX + kind + " " + offset + " " + data + "\n").getBytes(US_ASCII);
  }

  /** Parses a log line; empty if it is not in the format of {@link #encode}. */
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
