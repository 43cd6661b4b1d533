package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.file.FileConstant;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.file.HiveLayout;
import dev.signalbox.copy.file.ParquetFile;
import dev.signalbox.copy.file.RowsWithConstants;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.tabular.FileLayout;
import dev.signalbox.tabular.JsonPage;
import dev.signalbox.tabular.TextFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads the files of a load as one table, without those that are empty. */
final class FileInput {
  private final Copy.Context context;
  private final FileKind kind;
  private final FileFormat format;
  private final List<SourceFile> filled = new ArrayList<>();
  private final List<FileConstant> constants;

  /** Whether something says that there are no rows, as [] does. A blank file may be a failure. */
  private boolean confirmed;

  private final List<String> blanks = new ArrayList<>();

  FileInput(Copy.Context context, List<SourceFile> files, FileKind kind) throws IOException {
    this.context = context;
    this.kind = kind;
    this.format = context.order().format();
    confirmed = context.order().spec().load().equals(SourceFiles.EMPTY_LIST);
    for (SourceFile file : files) {
      boolean blank = isBlank(file.content());
      confirmed |= !blank;
      if (blank && !isBlankWithoutRows()) {
        blanks.add(file.location());
      }
      if (blank || lacksColumns(file.content())) {
        context.log().line(file.location() + " is empty.");
      } else {
        filled.add(file);
      }
    }
    warnOfBlanks(context, blanks);
    checkPages(files);
    // With "names", even a blank file has columns.
    if (filled.isEmpty() && !files.isEmpty() && kind.isDelimited() && hasNames()) {
      filled.add(files.getFirst());
    }
    constants = filled.isEmpty() ? List.of() : FileConstant.of(filled, format);
  }

  private boolean hasNames() {
    return !format.names().isEmpty();
  }

  /** A blank file can be a failed export, or an upload that has just begun. */
  static void warnOfBlanks(Copy.Context context, List<String> locations) {
    if (!locations.isEmpty() && !context.order().format().keys().isOn(Name.ALLOW_EMPTY)) {
      context
          .log()
          .line(
              WarningCode.LOAD_EMPTY.prefix()
                  + locations.getFirst()
                  + " is blank"
                  + (locations.size() > 1 ? ", as are %d more".formatted(locations.size() - 1) : "")
                  + ", so its export may have failed. If that means no rows, set \"allow-empty: true\" in \"load\".");
    }
  }

  private void checkPages(List<SourceFile> files) throws IOException {
    if (kind == FileKind.JSON && !format.sheet().isEmpty()) {
      ListPages pages = new ListPages();
      for (SourceFile file : files) {
        JsonPage.read(bytes(file.content()), format)
            .ifPresent(page -> pages.add(file.location(), page));
      }
      pages.warnings(format.keys().isOn(Name.PARTIAL)).forEach(context.log()::line);
    }
  }

  private static TextFile.Bytes bytes(Path file) {
    return () -> new FileInputStream(file.toFile());
  }

  private boolean isBlank(Path file) throws IOException {
    // In a file of one column, a blank line is a NULL.
    boolean text = kind.isJson() || (kind.isDelimited() && format.names().size() != 1);
    return Files.size(file) == 0 || (text && TextFile.isBlank(bytes(file), format));
  }

  private boolean lacksColumns(Path file) throws IOException {
    return kind == FileKind.PARQUET
        ? ParquetFile.lacksColumns(file)
        : (kind == FileKind.JSON && FileLayout.isEmptyList(bytes(file), format));
  }

  /** The task's order, with the format that the files have. */
  CopyOrder order() {
    return context.order().with(format.withKeys(format.keys().with(Name.FORMAT, kind.word())));
  }

  boolean hasColumns() {
    return !filled.isEmpty();
  }

  /** Whether there is no file, or none with more than white space. */
  boolean isBlank() {
    return !confirmed;
  }

  /** A file that may be a failed export. */
  Optional<String> suspect() {
    return blanks.stream().findFirst().filter(_ -> !mayMeanNoRows());
  }

  /** Whether a blank input can mean "no rows", because the job or the format says so. */
  boolean mayMeanNoRows() {
    return format.keys().isOn(Name.ALLOW_EMPTY) || isBlankWithoutRows();
  }

  /** JSON lines, and text without a header, have no other way to say that there are no rows. */
  private boolean isBlankWithoutRows() {
    return kind == FileKind.JSON_LINES || (kind.isDelimited() && hasNames());
  }

  /** Reads only small files to be sure. */
  boolean mayHaveRows() throws SQLException, IOException {
    if (!hasColumns() || isParquet() || Files.size(filled.getFirst().content()) > 1 << 16) {
      return hasColumns();
    }
    RowSource rows = rows();
    rows.complete();
    return rows.count() > 0;
  }

  boolean isParquet() {
    return kind == FileKind.PARQUET && hasColumns();
  }

  private Map<String, Path> contents() {
    Map<String, Path> contents = new LinkedHashMap<>();
    filled.forEach(file -> contents.put(file.location(), file.content()));
    return contents;
  }

  /** The settings for the files' own columns. */
  private FileFormat ownFormat() {
    Map<String, String> types = new TreeMap<>(format.types());
    constants.stream()
        .filter(FileConstant::isPartition)
        .forEach(each -> types.keySet().removeIf(each.column().name()::equalsIgnoreCase));
    return format.withTypes(types).withKeys(FileKeys.NONE);
  }

  /** The rows of text files or workbooks. */
  RowSource rows() throws IOException {
    CopyOrder order = context.order();
    FileRows rows =
        new FileRows(contents(), kind, ownFormat(), order.origin(), context.cancellation());
    if (!kind.isJson()) {
      checkColumns(rows.narrowFiles());
    }
    return withConstants(order.spec().mode() == Mode.MERGE ? rows.withoutEmptyRows() : rows);
  }

  /** Older files may lack a column that was added since. In a newer one, it has been lost. */
  private void checkColumns(Set<String> narrow) {
    long addedMs =
        filled.stream()
            .filter(file -> !narrow.contains(file.location()))
            .mapToLong(SourceFile::modifiedMs)
            .min()
            .orElse(0);
    filled.stream()
        .filter(file -> narrow.contains(file.location()))
        .max(Comparator.comparingLong(SourceFile::modifiedMs))
        .ifPresent(
            file ->
                context
                    .log()
                    .line(
                        (file.modifiedMs() < addedMs
                                ? ""
                                : WarningCode.COPY_MISSING_COLUMN.prefix())
                            + file.location()
                            + " lacks columns of other files, which are NULL in its rows."));
  }

  /** The query for Parquet files. Pass its rows to {@link #withConstants}. */
  String query(Session duckDb) throws SQLException, IOException {
    // A job of release 0.6 may have keys for text files, and a reference that names a Parquet file.
    boolean old =
        format.keys().equals(FileKeys.NONE)
            && FileKind.of(context.order().spec().load()).isPresent()
            && !format.types().containsKey(FileFormat.OTHER_COLUMNS);
    if (!old && !ownFormat().withInference(false).equals(FileFormat.NONE)) {
      throw CopyErrors.invalid(
          "the files are Parquet, so remove the keys for text files from \"load\". \"types\" can name only partition columns");
    }
    Set<String> narrow = new TreeSet<>();
    String query = ParquetFile.query(duckDb, contents(), !constants.isEmpty(), narrow);
    if (!format.keys().isOn(Name.HIVE)) {
      checkColumns(narrow);
    }
    return query;
  }

  RowSource withConstants(RowSource rows) {
    if (!format.keys().has(Name.HIVE)) {
      warnOfHive(rows.columns(Product.OTHER, false));
    }
    return constants.isEmpty() ? rows : new RowsWithConstants(rows, constants);
  }

  void describe(List<SourceColumn> columns) {
    String start = "The columns of " + SourceFiles.title(context.order().spec().load()) + ": ";
    context
        .log()
        .line(
            columns.stream()
                .map(
                    column ->
                        column.name() + " " + column.type().toString().replace("ANY", "(empty)"))
                .collect(Collectors.joining(", ", start, "")));
  }

  private void warnOfHive(List<SourceColumn> columns) {
    Set<String> lost = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    filled.forEach(file -> lost.addAll(HiveLayout.partitions(file.relative()).keySet()));
    columns.forEach(column -> lost.remove(column.name()));
    List<String> problems = new ArrayList<>();
    if (!lost.isEmpty()) {
      problems.add(
          "the partition columns %s are only in the directory names, and are not loaded"
              .formatted(lost.stream().map(Quoting::quote).toList()));
    }
    filled.stream()
        .filter(file -> ("/" + file.relative()).contains("/_temporary/"))
        .findFirst()
        .ifPresent(file -> problems.add(file.location() + " is not committed, but is loaded"));
    for (String problem : problems) {
      context
          .log()
          .line(
              WarningCode.LOAD_HIVE.prefix()
                  + problem
                  + ". To read the directory as Spark does, set \"hive: true\" in \"load\".");
    }
  }
}
