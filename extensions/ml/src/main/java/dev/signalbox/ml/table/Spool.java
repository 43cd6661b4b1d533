package dev.signalbox.ml.table;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds rows in a temporary file, because a connection cannot write while a result streams. */
public final class Spool implements RowWriter, RowWriter.Source, AutoCloseable {
  private final List<TableColumn> columns;
  private final DataOutputStream out;
  private final DataInputStream in;
  private long count;

  public Spool(List<TableColumn> columns) {
    this.columns = columns;
    try {
      Path file = Files.createTempFile("signalbox-rows", ".bin");
      try {
        // Unlike channels, these streams survive the interrupt of a cancellation.
        out = new DataOutputStream(new BufferedOutputStream(new FileOutputStream(file.toFile())));
        in = new DataInputStream(new BufferedInputStream(new FileInputStream(file.toFile())));
      } finally {
        // Unlinks the open file now, so that a killed process leaves nothing behind.
        Files.delete(file);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public void add(@Nullable Object... row) {
    try {
      for (int i = 0; i < columns.size(); i++) {
        Object value = row[i];
        out.writeBoolean(value != null);
        if (value != null) {
          write(value, columns.get(i).type());
        }
      }
      count++;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void write(Object value, TableColumn.Type type) throws IOException {
    switch (type) {
      case BOOLEAN -> out.writeBoolean((Boolean) value);
      case BIGINT -> out.writeLong(((Number) value).longValue());
      case DOUBLE -> out.writeDouble(((Number) value).doubleValue());
      case KEY, TEXT -> {
        byte[] bytes = ((String) value).getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
      }
    }
  }

  @Override
  public void writeTo(RowWriter rows) throws SQLException {
    try {
      out.flush();
      @Nullable Object[] row = new Object[columns.size()];
      for (long i = 0; i < count; i++) {
        for (int column = 0; column < row.length; column++) {
          row[column] = in.readBoolean() ? read(columns.get(column).type()) : null;
        }
        rows.add(row);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private Object read(TableColumn.Type type) throws IOException {
    return switch (type) {
      case BOOLEAN -> Boolean.valueOf(in.readBoolean());
      case BIGINT -> Long.valueOf(in.readLong());
      case DOUBLE -> Double.valueOf(in.readDouble());
      case KEY, TEXT -> new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    };
  }

  @Override
  public void close() {
    try (in) {
      out.close();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  static ExtendedException failure(IOException e) {
    return new ExtendedException(
        ErrorCode.MODEL_TEMP_FILE_FAILED,
        "cannot write a temporary file in "
            + System.getProperty("java.io.tmpdir")
            + (": " + e.getMessage() + ". Check its free space and permissions."));
  }
}
