package dev.signalbox.ml.table;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A result in a temporary file, with column types that hold all of its values. It is written once,
 * and then read.
 */
public final class TypedRows implements AutoCloseable {
  private static final int BATCH_BYTES = 128 * 1024;

  /** Takes one row at a time. */
  @FunctionalInterface
  public interface Sink {
    void add(List<Value> row) throws SQLException, IOException;
  }

  /** Unlike a channel, it survives the interrupt of a cancellation. */
  private final RandomAccessFile file;

  private List<Column> declared = List.of();
  private List<TypeProfile> profiles = List.of();
  private ByteWriter batch = new ByteWriter(2 * BATCH_BYTES);
  private int batchRows;
  private long count;

  public TypedRows(Path directory) throws IOException {
    Path path = Files.createTempFile(Files.createDirectories(directory), "copy", ".tmp");
    try {
      file = new RandomAccessFile(path.toFile(), "rw");
    } finally {
      // Now, so that a kill leaves no file.
      Files.delete(path);
    }
  }

  /** In the temporary directory. */
  public TypedRows() throws IOException {
    this(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Begins rows that Java code computes. */
  RowWriter writer(List<TableColumn> columns) {
    begin(columns.stream().map(TableColumn::asResult).toList());
    return row -> add(TableColumn.values(columns, row));
  }

  public void begin(List<Column> columns) {
    requireDistinctNames(columns);
    declared = columns;
    profiles = columns.stream().map(column -> new TypeProfile(column.logicalType())).toList();
  }

  static void requireDistinctNames(List<Column> columns) {
    Set<String> names = new HashSet<>();
    for (Column column : columns) {
      if (!names.add(column.name().toLowerCase(Locale.ROOT))) {
        throw TableLoad.invalid(
            "two columns are named " + Quoting.quote(column.name()) + "; rename one with AS");
      }
    }
  }

  /**
   * Adds a row.
   *
   * @param typed the same values, or what they stand for if they are unparsed text
   */
  public void add(List<Value> row, List<Value> typed) throws IOException {
    for (int i = 0; i < row.size(); i++) {
      profiles.get(i).add(typed.get(i));
    }
    FrameCodec.writeRow(row, batch);
    count++;
    batchRows++;
    if (batch.size() >= BATCH_BYTES) {
      flush();
    }
  }

  public void add(List<Value> row) {
    try {
      add(row, row);
    } catch (IOException e) {
      throw Spool.failure(e);
    }
  }

  private void flush() throws IOException {
    byte[] head = new ByteWriter(8).varint(batchRows).toByteArray();
    file.writeInt(head.length + batch.size());
    file.write(head);
    file.write(batch.toByteArray());
    batch = new ByteWriter(2 * BATCH_BYTES);
    batchRows = 0;
  }

  public long count() {
    return count;
  }

  long bytesPerRow() throws IOException {
    return 1 + file.length() / Math.max(1, count);
  }

  public List<Column> columns() {
    return IntStream.range(0, declared.size())
        .mapToObj(
            i ->
                new Column(
                    declared.get(i).name(),
                    declared.get(i).type(),
                    profiles.get(i).type(declared.get(i).type()).toString()))
        .toList();
  }

  /** By column; see {@link TypeProfile#declaration}. */
  Map<String, String> declarations(Product product, boolean grows) {
    Map<String, String> all = new HashMap<>();
    for (int i = 0; i < declared.size(); i++) {
      String name = declared.get(i).name();
      profiles.get(i).declaration(product, grows).ifPresent(type -> all.put(name, type));
    }
    return all;
  }

  /** The columns whose values fit no type but text. */
  public List<Column> degraded() {
    return IntStream.range(0, declared.size())
        .filter(i -> profiles.get(i).isDegraded())
        .mapToObj(declared::get)
        .toList();
  }

  public void forEach(Sink sink) throws SQLException, IOException {
    for (Iterator<List<Value>> rows = iterator(); rows.hasNext(); ) {
      sink.add(rows.next());
    }
  }

  /** Reads from the start, which ends any earlier iterator. */
  Iterator<List<Value>> iterator() throws IOException {
    if (batchRows > 0) {
      flush();
    }
    file.seek(0);
    return Stream.generate(this::readBatch)
        .takeWhile(rows -> !rows.isEmpty())
        .flatMap(List::stream)
        .iterator();
  }

  private List<List<Value>> readBatch() {
    try {
      if (file.getFilePointer() == file.length()) {
        return List.of();
      }
      byte[] packed = new byte[file.readInt()];
      file.readFully(packed);
      return FrameCodec.unpackRows(packed);
    } catch (IOException e) {
      throw Spool.failure(e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
