package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Deflated;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.RetryPolicy;
import java.util.Map;

/**
 * What the SQL child in a container is told, in a file that is kept as secrets are.
 *
 * @param connection how the data source is opened, passwords included
 * @param memoryBytes what its engine may take
 * @param outputBytesMax what its frames may have together
 * @param statementRetry how the child retries a failed read-only statement
 */
public record ContainerOrder(
    Action.Sql sql,
    Map<String, String> params,
    Map<String, String> connection,
    long memoryBytes,
    long outputBytesMax,
    RetryPolicy statementRetry) {
  /** The variable that names the file. */
  public static final String VARIABLE = "SIGNALBOX_SQL_ORDER";

  private static final int VERSION = 1;

  /** Used only with statement retries, so that older children can read all other orders. */
  private static final int VERSION_WITH_RETRY = 2;

  /** Makes an older image fail, which would ignore the {@link CopyOrder}. */
  private static final int VERSION_WITH_COPY = 3;

  private static final int BYTES_MAX = 64 * 1024 * 1024;

  public ContainerOrder {
    params = Bounds.copy(params);
    connection = Bounds.copy(connection);
  }

  /** Compressed, since a program may be longer than what Kubernetes stores in one object. */
  public byte[] toBytes() {
    int version =
        connection.containsKey(CopyOrder.SETTING)
            ? VERSION_WITH_COPY
            : statementRetry.count() > 0 ? VERSION_WITH_RETRY : VERSION;
    ByteWriter body = new ByteWriter(sql.text().length() + 256);
    body.string(sql.text()).string(sql.datasource()).string(sql.setup());
    body.map(params).map(connection).varint(memoryBytes).varint(outputBytesMax);
    if (version != VERSION) {
      statementRetry.write(body);
    }
    ByteWriter out = new ByteWriter(256).u8(version);
    Deflated.write(body, out);
    return out.toByteArray();
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws MalformedException if the bytes are no order, or one of another version
   */
  public static ContainerOrder fromBytes(byte[] bytes) {
    ByteReader packed = new ByteReader(bytes);
    int version = packed.u8();
    if (version < VERSION || version > VERSION_WITH_COPY) {
      throw new MalformedException("an order of another version: take the server's own image");
    }
    ByteReader in = Deflated.read(packed, BYTES_MAX);
    Action.Sql sql = new Action.Sql(in.string(), in.string(), in.string());
    return new ContainerOrder(
        sql,
        in.map(),
        in.map(),
        in.varint(),
        in.varint(),
        version == VERSION ? RetryPolicy.NONE : RetryPolicy.read(in));
  }

  /** Without the passwords. */
  @Override
  public String toString() {
    return "the order of a SQL program";
  }
}
