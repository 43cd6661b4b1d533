package dev.signalbox.sql.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Removes {@code DateStyle} and {@code TimeZone} from PostgreSQL's startup message.
 *
 * <p>The driver always sends both. They override the settings of the role, the database and the
 * server, so a date or a timestamp could mean something else than in psql. A statement cannot undo
 * that: {@code RESET} returns to the driver's value, and only a superuser can read the server's.
 */
final class PostgresStartupFilter extends FilterOutputStream {
  private static final Set<String> REMOVED = Set.of("DateStyle", "TimeZone");
  private static final int PROTOCOL_MAJOR = 3;

  /** The size of the length and version fields. An encryption request has only these two. */
  private static final int HEADER_BYTES = 8;

  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private boolean finished;

  PostgresStartupFilter(OutputStream socket) {
    super(socket);
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (finished) {
      out.write(bytes, offset, length);
      return;
    }
    pending.write(bytes, offset, length);
    ByteBuffer message = ByteBuffer.wrap(pending.toByteArray());
    if (message.limit() < HEADER_BYTES) {
      return;
    }
    // Distinguish the startup message from TLS handshakes and cancel or encryption requests.
    boolean isStartup = message.get(0) == 0 && message.getShort(4) == PROTOCOL_MAJOR;
    if (isStartup && message.limit() < message.getInt(0)) {
      return;
    }
    // Keep filtering after an encryption request, which is only a header: if the server declines
    // it, the startup message follows on this stream.
    finished = message.getInt(0) != HEADER_BYTES;
    pending.reset();
    out.write(isStartup ? filtered(message.array()) : message.array());
  }

  private static byte[] filtered(byte[] message) {
    // ISO 8859-1 preserves every byte. Names and values alternate, each ended by a zero byte.
    String[] fields = new String(message, ISO_8859_1).substring(HEADER_BYTES).split("\0", -1);
    StringBuilder kept = new StringBuilder();
    for (int i = 0; !fields[i].isEmpty(); i += 2) {
      if (!REMOVED.contains(fields[i])) {
        kept.append(fields[i]).append('\0').append(fields[i + 1]).append('\0');
      }
    }
    byte[] body = kept.append('\0').toString().getBytes(ISO_8859_1);
    int length = HEADER_BYTES + body.length;
    return ByteBuffer.allocate(length).putInt(length).put(message, 4, 4).put(body).array();
  }
}
