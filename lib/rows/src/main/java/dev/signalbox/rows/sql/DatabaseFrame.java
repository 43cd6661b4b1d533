package dev.signalbox.rows.sql;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The message types for streaming a DuckDB file between processes. Each message (frame) has the
 * type's ordinal, a length and the data.
 */
@SuppressWarnings("EnumOrdinal") // The ordinals are part of the protocol.
public enum DatabaseFrame {
  /** The next chunk of the database file. */
  FILE,
  /** The next chunk of the database's write-ahead log. */
  LOG,
  /** A heartbeat, sent every second while running SQL programs keep the database busy. */
  WAITING,
  /** The last frame, sent only on success. Its data is a human-readable message. */
  END;

  private static final int BYTES_MAX = 256 * 1024;

  public interface Receiver {
    void accept(DatabaseFrame kind, byte[] data) throws IOException;
  }

  public static Receiver writer(OutputStream to) {
    var out = new DataOutputStream(to);
    return (kind, data) -> {
      out.writeByte(kind.ordinal());
      out.writeInt(data.length);
      out.write(data);
      out.flush();
    };
  }

  /** Sends a stream as frames of this kind, and closes it. */
  public void send(InputStream from, Receiver to) throws IOException {
    try (from) {
      for (byte[] data = from.readNBytes(BYTES_MAX);
          data.length > 0;
          data = from.readNBytes(BYTES_MAX)) {
        to.accept(this, data);
      }
    }
  }

  /** Forwards the frames before {@link #END}, and returns its message; empty if it is missing. */
  public static Optional<String> read(InputStream from, Receiver to) throws IOException {
    var in = new DataInputStream(from);
    try {
      while (true) {
        int kind = in.readUnsignedByte();
        int length = in.readInt();
        if (kind >= values().length || length < 0 || length > BYTES_MAX) {
          throw new IOException("the data is not a database from a backup");
        }
        byte[] data = new byte[length];
        in.readFully(data);
        if (values()[kind] == END) {
          return Optional.of(new String(data, StandardCharsets.UTF_8));
        }
        to.accept(values()[kind], data);
      }
    } catch (EOFException e) {
      return Optional.empty();
    }
  }

  /** The name of the file to which a chunk of this kind belongs. */
  public String fileOf(String database) {
    return this == LOG ? database + ".wal" : database;
  }
}
