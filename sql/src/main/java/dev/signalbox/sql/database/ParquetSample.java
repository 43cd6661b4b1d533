package dev.signalbox.sql.database;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.TableSample;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.duckdb.DuckDBDriver;

/** Reads the beginning of a Parquet file as text, for a preview. */
public final class ParquetSample {
  /** Longer than the preview shows, so that it can detect and mark truncated values. */
  private static final int TEXT_CHARS = 1_000;

  private ParquetSample() {}

  /** Writes a {@link TableSample}, and returns the exit code. */
  public static int run(String file, OutputStream out, StderrLog log) throws IOException {
    Properties settings = new Properties();
    settings.setProperty("autoinstall_known_extensions", "false");
    settings.setProperty("autoload_known_extensions", "false");
    settings.setProperty("memory_limit", "512MB");
    settings.setProperty("temp_directory", "");
    settings.setProperty("threads", "1");
    try (Connection connection = new DuckDBDriver().connect("jdbc:duckdb:", settings);
        Statement statement = connection.createStatement()) {
      out.write(read(statement, " from read_parquet('" + file.replace("'", "''") + "')").toBytes());
      return 0;
    } catch (SQLException e) {
      // Strip the driver's prefix, the echoed query and the file path from the message.
      log.line(
          String.valueOf(e.getMessage())
              .replaceAll("(?s)^.*\nError: |\\s*LINE 1:.*", "")
              .replace(" '" + file + "'", ""));
      return 1;
    }
  }

  private static TableSample read(Statement statement, String from) throws SQLException {
    List<Frame.Column> columns = new ArrayList<>();
    try (ResultSet described = statement.executeQuery("describe" + from)) {
      while (described.next()) {
        columns.add(
            new Frame.Column(
                TableSample.shorten(described.getString(1)),
                TableSample.shorten(described.getString(2))));
      }
    }
    int width = Math.min(columns.size(), TableSample.COLUMNS_MAX);
    List<List<Value>> rows = rows(statement, from, width);
    try (ResultSet count = statement.executeQuery("select count(*)" + from)) {
      count.next();
      return new TableSample(
          columns.subList(0, width), rows, columns.size(), count.getLong(1), List.of());
    }
  }

  private static List<List<Value>> rows(Statement statement, String from, int width)
      throws SQLException {
    String select =
        IntStream.rangeClosed(1, width)
            .mapToObj(column -> "left(#" + column + "::varchar, " + TEXT_CHARS + ")")
            .collect(Collectors.joining(", ", "select ", ""));
    List<List<Value>> rows = new ArrayList<>();
    try (ResultSet result =
        statement.executeQuery(select + from + " limit " + TableSample.ROWS_MAX)) {
      for (int bytes = 0; TableSample.hasRoom(rows.size(), bytes) && result.next(); ) {
        List<Value> row = new ArrayList<>();
        for (int column = 1; column <= width; column++) {
          String text = result.getString(column);
          row.add(text == null ? Value.Null.NULL : Value.Text.of(TableSample.shorten(text)));
        }
        rows.add(row);
        bytes += FrameCodec.packRows(List.of(row)).length;
      }
    }
    return rows;
  }
}
