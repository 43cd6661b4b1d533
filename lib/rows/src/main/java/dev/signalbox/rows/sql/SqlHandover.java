package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import java.util.Map;

/**
 * The message that asks a SQL process to run one program. The process reads one from stdin for each
 * program. It may contain secrets, because it never appears on disk, in an argument list or in the
 * environment.
 *
 * @param orderFile the path of the file with the program's {@link SqlOrder}
 * @param workdir the working directory, against which the program's relative paths are resolved
 * @param connection the settings that open the data source
 * @param last whether this is the last program; the process then exits with its exit code
 * @param input whether the program's input follows, as {@link SqlMessage messages}
 */
public record SqlHandover(
    String orderFile, String workdir, Map<String, String> connection, boolean last, boolean input) {
  /** The size of the big-endian length prefix, whose value excludes the prefix itself. */
  public static final int LENGTH_BYTES = 4;

  public SqlHandover {
    connection = Bounds.copy(connection);
  }

  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(512);
    out.i32(0).string(orderFile).string(workdir).map(connection).bool(last).bool(input);
    out.putI32(0, out.size() - LENGTH_BYTES);
    return out.toByteArray();
  }

  /** Expects no length prefix. Throws {@link MalformedException} for invalid bytes. */
  public static SqlHandover fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return new SqlHandover(in.string(), in.string(), in.map(), in.bool(), in.bool());
  }
}
