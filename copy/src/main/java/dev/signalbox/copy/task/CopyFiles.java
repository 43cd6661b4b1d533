package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.file.CsvWriter;
import dev.signalbox.copy.file.XlsxWriter;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.spi.connection.ConnectionTypes;
import dev.signalbox.spi.connection.FileStore;
import dev.signalbox.spi.connection.OpenLocation;
import dev.signalbox.spi.connection.TriggerFile;
import dev.signalbox.spi.net.CallFailure;
import dev.signalbox.sql.child.Copy;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The files that a copy reads and writes. A remote one passes through a temporary file, because
 * readers need several passes, and no transaction should wait for a network.
 */
final class CopyFiles implements Closeable {
  private final Copy.Context context;
  private final CopySpec spec;
  private final List<Connection> connections;
  private final Map<String, Path> sources = new LinkedHashMap<>();
  private final List<Path> temporary = new ArrayList<>();

  CopyFiles(Copy.Context context) {
    this.context = context;
    spec = context.order().spec();
    connections = Connection.decode(context.order().connections(), System.getenv());
  }

  void checkTarget() throws IOException {
    Location target =
        context.order().uploads()
            ? Location.parse(spec.artifact())
            : new Location("", spec.artifact());
    if (Location.isUrl(spec.artifact())) {
      throw CopyErrors.invalid("the target " + Location.URL_ADVICE + " in \"file\"");
    }
    if (context.order().uploads()) {
      if (!target.isRemote()) {
        throw CopyErrors.invalid("\"file\" must be CONNECTION:PATH");
      }
      var _ = ConnectionTypes.named(target.connection(), connections);
    }
    if (!spec.artifact().isEmpty() && !CopySpec.isFile(spec.artifact())) {
      throw CopyErrors.invalid(
          Quoting.quote(spec.artifact())
              + " is not the relative path of one .parquet, .csv or .xlsx file");
    }
  }

  /** The files to load, by their locations. There is at least one. */
  Map<String, Path> sources() throws IOException {
    if (!sources.isEmpty()) {
      return sources;
    }
    if (spec.load().chars().anyMatch(Character::isISOControl)) {
      throw CopyErrors.invalid(
          "the file's name has a line break or another control character; rename it");
    }
    if (!Location.isUrl(spec.load()) && !CopySpec.isLoadable(spec.load())) {
      throw CopyErrors.invalid(
          Quoting.quote(spec.load())
              + " is not the relative path or location of a "
              + FileKind.EXTENSIONS
              + (spec.load().startsWith("[")
                  ? "; a Python task must return a data frame or a path, not a list"
                  : ""));
    }
    try (OpenLocation source = OpenLocation.ofSource(spec.load(), context.workdir(), connections)) {
      List<FileStore.Item> files = source.require(context.log()::line);
      TriggerFile.in(context.program().params(), "").requireUnchanged(source, files);
      for (FileStore.Item file : files) {
        sources.put(
            source.text(file.path()), source.download(file, newTemporary(context.workdir())));
      }
      if (source.isPattern()) {
        context.log().line("Files that match " + spec.load() + ": " + sources.size());
      }
    } catch (CallFailure e) {
      throw e;
    } catch (IOException e) {
      throw CopyErrors.invalid(String.valueOf(e.getMessage()));
    }
    return sources;
  }

  /** Whether the source is one local file, which is all that release 0.4 could load. */
  boolean isOneLocalFile() {
    return Files.isRegularFile(context.workdir().resolve(spec.load()));
  }

  private Path newTemporary(Path directory) {
    temporary.add(directory.resolve(FileStore.partialName()));
    return temporary.getLast();
  }

  /** Returns where to write the result, until {@link #publish} gives it its name. */
  Path newPartial() throws IOException {
    return newTemporary(
        context.order().uploads()
            ? context.workdir()
            : Files.createDirectories(
                context.workdir().resolve(spec.artifact()).resolveSibling("")));
  }

  /** Writes a CSV file or a workbook. */
  void write(RowSource all, Path partial) throws IOException, SQLException {
    List<SourceColumn> columns = all.columns(Product.OTHER, false);
    List<String> names = columns.stream().map(SourceColumn::name).toList();
    List<TypeId> types = columns.stream().map(column -> column.type().id()).toList();
    if (FileKind.of(spec.artifact()).orElseThrow() == FileKind.XLSX) {
      try (XlsxWriter sheet = new XlsxWriter(partial, names)) {
        all.read(types, false, sheet::add);
        sheet
            .numbersAsText()
            .forEach(
                name ->
                    context
                        .log()
                        .line(
                            WarningCode.COPY_LONG_NUMBER.prefix()
                                + "column "
                                + Quoting.quote(name)
                                + " has numbers of more than 15 digits, which are written as text. Round them in the query to get numbers."));
      }
    } else {
      CsvWriter.Style style =
          context.order().settings().options().spreadsheet()
              ? CsvWriter.Style.SPREADSHEET
              : context.order().rules() == JobRules.V0_4
                  ? CsvWriter.Style.RELEASE_0_4
                  : CsvWriter.Style.PLAIN;
      try (CsvWriter csv = new CsvWriter(partial, names, style)) {
        all.read(types, false, csv::add);
      }
    }
  }

  void publish(Path partial) throws IOException {
    if (context.log().failsTask(List.of())) {
      throw CopyErrors.warned();
    }
    if (!context.order().uploads()) {
      Files.move(
          partial, context.workdir().resolve(spec.artifact()), StandardCopyOption.ATOMIC_MOVE);
      return;
    }
    try (OpenLocation target = OpenLocation.of(spec.artifact(), context.workdir(), connections);
        InputStream content = Files.newInputStream(partial)) {
      target.write(target.location().path(), content, Files.size(partial));
    }
  }

  @Override
  public void close() throws IOException {
    for (Path each : temporary) {
      Files.deleteIfExists(each);
    }
  }
}
