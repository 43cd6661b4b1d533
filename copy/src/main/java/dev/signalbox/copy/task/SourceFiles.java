package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.file.HiveLayout;
import dev.signalbox.copy.file.ParquetFile;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.FileScope;
import dev.signalbox.spi.connection.FileStore;
import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.connection.OpenLocation;
import dev.signalbox.spi.connection.Packing;
import dev.signalbox.spi.connection.SelectedFile;
import dev.signalbox.spi.connection.Selection;
import dev.signalbox.spi.net.CallFailure;
import dev.signalbox.sql.child.Copy;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the files of a load. A remote one is downloaded, because readers need several passes, and
 * no transaction should wait for a network.
 */
final class SourceFiles implements Closeable {
  /** What {@code load} is if a Python task has returned an empty list. */
  static final String EMPTY_LIST = "[]";

  private static final int UPLOAD_BLOCK_BYTES = 4_096;

  private final Copy.Context context;
  private final String load;
  private final FileFormat format;
  private final boolean hive;
  private final FileScope scope;
  private final List<Path> temporary = new ArrayList<>();
  private List<ListedFile> read = List.of();
  private String remotePattern = "";

  SourceFiles(Copy.Context context) {
    this.context = context;
    load = context.order().spec().load();
    format = context.order().format();
    hive = format.keys().isOn(Name.HIVE);
    scope = scopeOf(context);
  }

  /** What messages call the input. */
  static String title(String load) {
    return ListedFile.in(load)
        .map(files -> files.size() == 1 ? files.getFirst().location() : "the listed files")
        .orElse(load);
  }

  static FileScope scopeOf(Copy.Context context) {
    return new FileScope(
        context.workdir(),
        Connection.decode(context.order().connections(), System.getenv()),
        KnownFiles.in(context.order().target(), context.program().params(), ""),
        context.log()::line);
  }

  /** Finds, downloads and unpacks the files. There may be none, if the job allows that. */
  List<SourceFile> fetch() throws IOException {
    checkKeys();
    try (Selection selection = new Selection(scope, false)) {
      List<SelectedFile> chosen =
          (hive ? parts(selection) : selection.require(load, allowsNone()))
              .stream().map(this::belowWatchedDirectory).toList();
      selection.warnOfContent(format.keys().isOn(Name.PARTIAL));
      List<SourceFile> files = new ArrayList<>();
      for (SelectedFile file : withoutLinks(chosen)) {
        download(file, files);
      }
      selection
          .location()
          .filter(OpenLocation::isPattern)
          .ifPresent(_ -> context.log().line("Files that match " + load + ": " + chosen.size()));
      remotePattern = selection.remotePattern().orElse("");
      read = chosen.stream().map(SelectedFile::listed).toList();
      return files;
    } catch (CallFailure | InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      throw CopyErrors.invalid(String.valueOf(e.getMessage()));
    }
  }

  /** Adds the outputs that tell later tasks which files were read. */
  void addOutputs(Map<String, String> outputs) {
    Map<String, String> list = scope.known().output(KnownFiles.FILES, read);
    outputs.putAll(list);
    if (!list.isEmpty() && !remotePattern.isEmpty()) {
      outputs.put(KnownFiles.PATTERN, remotePattern);
    } else if (list.isEmpty() && isRemote() && scope.known().wants(KnownFiles.FILES)) {
      context
          .log()
          .line(
              WarningCode.LOAD_LONG_LIST.prefix()
                  + "the list of files exceeds 2.5 MB, so later tasks cannot tell which were loaded.");
    }
  }

  /** The run's file gets the name that a load of the watcher's pattern would give it. */
  private SelectedFile belowWatchedDirectory(SelectedFile file) {
    String pattern = scope.known().watched();
    if (!load.equals(scope.known().trigger().location())
        || !Selection.anyMatches(List.of(pattern), load)) {
      return file;
    }
    List<String> names = PathPattern.of(file.item().path()).names();
    int above =
        PathPattern.of(PathPattern.of(Location.parse(pattern).path()).root()).names().size();
    String name = String.join("/", names.subList(Math.min(above, names.size() - 1), names.size()));
    return new SelectedFile(file.source(), file.item(), name);
  }

  boolean isRemote() {
    return read.stream().anyMatch(file -> Location.parse(file.location()).isRemote());
  }

  private boolean allowsNone() {
    return format.keys().isOn(Name.ALLOW_EMPTY);
  }

  /** Of several names of one file, takes its own, or else the first. */
  private List<SelectedFile> withoutLinks(List<SelectedFile> files) {
    Map<String, SelectedFile> names = new HashMap<>();
    files.stream()
        .sorted(Comparator.comparing(file -> !file.item().target().isEmpty()))
        .forEach(file -> names.putIfAbsent(file.address(), file));
    if (names.size() < files.size()) {
      context
          .log()
          .line("Links to other matches, which are skipped: " + (files.size() - names.size()));
    }
    return files.stream().filter(file -> file.equals(names.get(file.address()))).toList();
  }

  /** An upload stalls after a whole block. Few complete files end there, and within a line. */
  private void warnIfCut(SelectedFile file, Path content) throws IOException {
    long size = Files.size(content);
    if (size == 0
        || size % UPLOAD_BLOCK_BYTES != 0
        || file.source().store().settleMs().orElse(0) == 0
        || FileKind.isGzip(file.item().path())
        || format.kindOf(file.item().path()).filter(FileKind::isDelimited).isEmpty()) {
      return;
    }
    try (InputStream in = Files.newInputStream(content)) {
      // In UTF-16, a line break has two bytes.
      in.skipNBytes(size - 2);
      String end = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      if (!end.matches("(?s).?[\r\n]\0?")) {
        context
            .log()
            .line(
                WarningCode.FILE_UNFINISHED.prefix()
                    + file.location()
                    + " ends within a line, at a multiple of 4 KiB, so its upload may have stalled.");
      }
    }
  }

  private void download(SelectedFile file, List<SourceFile> files) throws IOException {
    FileKeys keys = format.keys();
    Item item = file.item();
    boolean zip = keys.isZip(item.path());
    if (!zip && !keys.has(Name.DECRYPT)) {
      Path content = file.source().download(item, newTemporary());
      warnIfCut(file, content);
      files.add(
          new SourceFile(file.location(), item.path(), file.name(), item.modifiedMs(), content));
      return;
    }
    if (item.size() == 0) {
      context.log().line(file.location() + " is empty.");
      FileInput.warnOfBlanks(context, List.of(file.location()));
      return;
    }
    new Packing(
            scope,
            keys.get(Name.DECRYPT),
            keys.get(Name.MEMBER),
            keys.get(Name.EXPAND_MAX),
            allowsNone(),
            false)
        .unpack(
            file,
            zip,
            (name, content) -> {
              Path copy = newTemporary();
              Packing.save(content, copy);
              String member = zip ? "/" + name.substring(file.name().lastIndexOf('/') + 1) : "";
              files.add(
                  new SourceFile(
                      file.location() + member,
                      keys.decrypted(item.path()) + member,
                      file.name() + member,
                      item.modifiedMs(),
                      copy));
            });
  }

  Path newTemporary() {
    temporary.add(context.workdir().resolve(FileStore.partialName()));
    return temporary.getLast();
  }

  private void checkKeys() {
    Optional<String> problem = format.problem();
    if (problem.isPresent()) {
      throw CopyErrors.invalid(problem.get());
    }
    List<String> names =
        ListedFile.in(load)
            .map(files -> files.stream().map(ListedFile::location).toList())
            .orElse(List.of(load));
    for (String name : names) {
      if (name.chars().anyMatch(Character::isISOControl)) {
        throw CopyErrors.invalid(
            "the file's name has a line break or another control character; rename it");
      }
      if (!Location.isUrl(name) && !(PathPattern.isValid(name) && format.mayRead(name))) {
        throw CopyErrors.invalid(
            Quoting.quote(name.isEmpty() ? load : name)
                + " is not the relative path or location of a "
                + FileKind.EXTENSIONS
                + ((load.startsWith("[") && !Location.parse(name).isRemote())
                    ? "; a Python task must return a data frame or a path, not a list"
                    : FileKind.ADVICE));
      }
    }
  }

  private List<SelectedFile> parts(Selection selection) throws IOException {
    List<SelectedFile> matches = selection.require(load, true);
    OpenLocation source = selection.location().orElse(null);
    if (source == null) {
      return matches;
    }
    if (matches.isEmpty() && !source.isPattern()) {
      // Spark names a table's directory without a final slash.
      matches = selection.require(load + "/", true);
      source = selection.location().orElseThrow();
    }
    selection.requireAny(allowsNone());
    Set<Item> parts =
        Set.copyOf(HiveLayout.parts(source, matches.stream().map(SelectedFile::item).toList()));
    if (parts.isEmpty()
        && !allowsNone()
        && matches.stream().noneMatch(file -> file.name().equals("_SUCCESS"))) {
      throw CopyErrors.invalid(
          "%s has only hidden or unfinished files, such as %s"
              .formatted(Quoting.quote(load), matches.getFirst().name()));
    }
    return matches.stream()
        .filter(file -> parts.contains(file.item()) && file.item().size() != 0)
        .toList();
  }

  /** The one format of these files. */
  FileKind kindOf(List<SourceFile> files) throws IOException {
    FileKind first = files.isEmpty() ? FileKind.CSV : kindOf(files.getFirst());
    for (SourceFile file : files) {
      if (kindOf(file) != first) {
        throw CopyErrors.invalid(
            "%s and %s have different formats. Narrow the pattern, or set \"format\" in \"load\""
                .formatted(files.getFirst().location(), file.location()));
      }
    }
    // Spark's .json files have one object in each line.
    return (hive && first == FileKind.JSON && !format.keys().has(Name.FORMAT))
        ? FileKind.JSON_LINES
        : first;
  }

  private FileKind kindOf(SourceFile file) throws IOException {
    Optional<FileKind> named = format.kindOf(file.path());
    if (named.isEmpty() && hive && ParquetFile.isParquet(file.content())) {
      return FileKind.PARQUET;
    }
    return named.orElseThrow(
        () ->
            CopyErrors.invalid(
                file.location()
                    + " is not the name of a "
                    + FileKind.EXTENSIONS
                    + FileKind.ADVICE
                    + (hive ? "" : ". For a directory of Spark or Hive, set \"hive: true\"")
                    + ". In a zip archive, \"member\" selects files"));
  }

  /** Whether the source is one local file, which is all that release 0.4 could load. */
  boolean isOneLocalFile() {
    return Files.isRegularFile(context.workdir().resolve(load));
  }

  @Override
  public void close() throws IOException {
    for (Path each : temporary) {
      Files.deleteIfExists(each);
    }
  }
}
