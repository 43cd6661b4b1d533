package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.RetryPolicy;
import java.util.Map;

/**
 * What the SQL executor tells the child process that runs one program; it travels in a file, so
 * that neither the program nor a secret in the data source shows up in an argument list.
 *
 * @param sql the statements as the user wrote them, and where and how to run them
 * @param params the run's parameters, which the program reads as variables
 * @param defaultDatabasePath where the file of the {@code default} data source lies
 * @param valuesFile for what the program hands on to later tasks
 * @param statementRetry how the child retries a failed read-only statement
 * @param programFile has the statements instead of {@code sql}, if it is not empty
 */
public record SqlOrder(
    Action.Sql sql,
    Map<String, String> params,
    String defaultDatabasePath,
    String valuesFile,
    RetryPolicy statementRetry,
    String programFile) {
  private static final int VERSION = 3;

  /** Used only with statement retries, so that older children can read all other orders. */
  private static final int VERSION_WITH_RETRY = 4;

  private static final int VERSION_WITH_FILE = 5;

  public SqlOrder {
    params = Bounds.copy(params);
  }

  /** With the statements in the order itself. */
  public SqlOrder(
      Action.Sql sql,
      Map<String, String> params,
      String defaultDatabasePath,
      String valuesFile,
      RetryPolicy statementRetry) {
    this(sql, params, defaultDatabasePath, valuesFile, statementRetry, "");
  }

  /** With the statements that were read from its file. */
  public SqlOrder withProgram(String text) {
    Action.Sql read = new Action.Sql(text, sql.datasource(), sql.setup());
    return new SqlOrder(read, params, defaultDatabasePath, valuesFile, statementRetry);
  }

  /** With another data source. */
  public SqlOrder on(String datasource) {
    return new SqlOrder(
        sql.withDatasource(datasource),
        params,
        defaultDatabasePath,
        valuesFile,
        statementRetry,
        programFile);
  }

  public byte[] toBytes() {
    int version =
        !programFile.isEmpty()
            ? VERSION_WITH_FILE
            : statementRetry.count() > 0 ? VERSION_WITH_RETRY : VERSION;
    ByteWriter out = new ByteWriter(sql.text().length() + 256);
    out.u8(version).string(sql.datasource()).string(sql.text());
    // A child that was started by the version before reads up to here, and leaves the rest.
    out.string(sql.setup()).map(params).string(defaultDatabasePath).string(valuesFile);
    if (version >= VERSION_WITH_RETRY) {
      statementRetry.write(out);
    }
    if (version >= VERSION_WITH_FILE) {
      out.string(programFile);
    }
    return out.toByteArray();
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws MalformedException if the bytes are no order, or one of another version
   */
  public static SqlOrder fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version < VERSION || version > VERSION_WITH_FILE) {
      throw new MalformedException("a SQL order of version " + version);
    }
    String datasource = in.string();
    Action.Sql sql = new Action.Sql(in.string(), datasource, in.string());
    return new SqlOrder(
        sql,
        in.map(),
        in.string(),
        in.string(),
        version == VERSION ? RetryPolicy.NONE : RetryPolicy.read(in),
        version == VERSION_WITH_FILE ? in.string() : "");
  }
}
