package dev.signalbox.copy.file;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SourceColumn.Evidence;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.tabular.FileColumn;
import dev.signalbox.tabular.FileLayout;
import dev.signalbox.tabular.Line;
import dev.signalbox.tabular.Lines;
import dev.signalbox.tabular.TableFile;
import dev.signalbox.tabular.TableFileException;
import dev.signalbox.tabular.TextRows;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rows of a text file or a workbook. Its methods throw {@link TableFileException}. */
public final class FileRows implements RowSource {
  private static final int POSTGRES_NAME_BYTES = 63;
  private static final int MYSQL_NAME_CHARS = 64;

  private final TableFile file;
  private final @Nullable ManyFiles many;
  private final Cancellation cancellation;
  private final Set<String> shortened = new LinkedHashSet<>();
  private boolean complete;
  private long count;

  public FileRows(Path path, FileKind kind, FileFormat format, Cancellation cancellation)
      throws IOException {
    this(Map.of("", path), kind, format, JobOrigin.CURRENT, cancellation);
  }

  /** Reads the files, by their names in messages, as one table. */
  public FileRows(
      Map<String, Path> files,
      FileKind kind,
      FileFormat format,
      JobOrigin origin,
      Cancellation cancellation)
      throws IOException {
    this.many = files.size() != 1 ? new ManyFiles(files, kind, format, origin) : null;
    this.file =
        many == null
            ? new TableFile(
                layout(files.values().iterator().next(), kind, format, origin), format, origin)
            : many.table(format, origin);
    this.cancellation = cancellation;
  }

  static FileLayout layout(Path path, FileKind kind, FileFormat format, JobOrigin origin)
      throws IOException {
    // Unlike a FileChannel, FileInputStream stays open when cancellation interrupts the thread.
    return kind == FileKind.XLSX
        ? Workbook.layout(path, format, origin)
        : FileLayout.ofText(kind, () -> new FileInputStream(path.toFile()), format);
  }

  /** A short hash of each of a file's first rows. They end at an error, which its load reports. */
  public static List<String> first(
      int count, Path path, FileKind kind, FileFormat format, JobOrigin origin) throws IOException {
    List<String> rows = new ArrayList<>();
    try (Lines in = new TextRows(layout(path, kind, format, origin), format).open()) {
      for (Line row = in.next(); row != null && rows.size() < count; row = in.next()) {
        if (!String.join("", row.texts()).isBlank()) {
          byte[] fields = String.join("\0", row.texts()).getBytes(StandardCharsets.UTF_8);
          rows.add(Hashes.sha256Hex(fields).substring(0, 8));
        }
      }
    } catch (TableFileException _) {
      return rows;
    }
    return rows;
  }

  @Override
  public List<SourceColumn> columns(Product product, boolean grows) {
    return file.columns().stream()
        .map(column -> describe(column, name(column, product), grows))
        .toList();
  }

  /** Shortens a name to the database's limit. A hash separates names that start alike. */
  private String name(FileColumn column, Product product) {
    String name = cut(column.name(), "", product);
    if (name.equals(column.name())) {
      return name;
    }
    String start = name;
    if (file.columns().stream()
            .filter(each -> cut(each.name(), "", product).equalsIgnoreCase(start))
            .count()
        > 1) {
      name = cut(column.name(), "_%08x".formatted(column.name().hashCode()), product);
    }
    shortened.add("A name is too long for the database, and is shortened to \"" + name + "\".");
    return name;
  }

  private static String cut(String name, String suffix, Product product) {
    String start = name;
    while (product == Product.POSTGRES
        ? Bounds.bytes(start + suffix) > POSTGRES_NAME_BYTES
        : (product == Product.MYSQL && (start + suffix).length() > MYSQL_NAME_CHARS)) {
      start = start.substring(0, start.offsetByCodePoints(start.length(), -1)).stripTrailing();
    }
    return start + suffix;
  }

  /** The files that lack columns which others have. */
  public Set<String> narrowFiles() {
    return many == null ? Set.of() : many.narrowFiles();
  }

  /** Leaves out the rows in which every field is empty, which a merge cannot match by a key. */
  public FileRows withoutEmptyRows() {
    file.skipEmptyRows();
    return this;
  }

  /**
   * Reads a text as this load would read a field of the column at this position, from 0. Times,
   * UUIDs and JSON stay text, which their conversion checks.
   *
   * @throws TableFileException if the text is not a value of the column's type
   */
  @Override
  public Value reread(int column, String text) {
    return file.columns().get(column).reread(text);
  }

  private static SourceColumn describe(FileColumn column, String name, boolean grows) {
    ColumnType type = column.type(grows);
    return new SourceColumn(
        name,
        type.toString(),
        type,
        SourceColumn.Origin.ORDINARY,
        column.isDeclared()
            ? Evidence.DECLARED
            : type.id() == TypeId.ANY ? Evidence.NO_VALUES : Evidence.GUESSED,
        "",
        column.doubt().map(TableFileException::withRemedy).orElse(""));
  }

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public void complete() throws SQLException, IOException {
    if (!complete) {
      read(Collections.nCopies(file.columns().size(), TypeId.VARCHAR), true, _ -> {});
    }
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public long bytes() {
    return file.characters();
  }

  @Override
  public void read(List<TypeId> targets, boolean again, Sink sink)
      throws SQLException, IOException {
    count = 0;
    try {
      file.<SQLException>read(
          targets,
          row -> {
            if (count++ % 1024 == 0 && cancellation.cancelled()) {
              throw new SQLException("cancelled", "57014");
            }
            sink.add(row);
          });
    } catch (TableFileException e) {
      throw many == null ? e : many.named(e);
    }
    complete = true;
  }

  @Override
  public boolean hasGuessedHeader() {
    return many == null ? file.hasGuessedHeader() : many.hasGuessedHeader();
  }

  @Override
  public boolean hasTargetColumns() {
    return many != null && many.current().isEmpty();
  }

  @Override
  public String place(long row) {
    return "line " + file.line() + (many == null ? "" : " of " + many.current());
  }

  @Override
  public String advice() {
    return "Correct the file, or change the table's column. In \"load\", \"nulls\" lists the texts that mean NULL, \"date-format\" reads dates, and \"types\" sets a column's type, which also reads yes, 01 and $5";
  }

  /** The position of the file that is being read, from 0. */
  int position() {
    return many == null ? 0 : many.position();
  }

  @Override
  public List<String> notes() {
    List<String> notes = new ArrayList<>(many == null ? List.of() : many.notes());
    notes.addAll(file.notes());
    notes.addAll(shortened);
    return notes;
  }
}
