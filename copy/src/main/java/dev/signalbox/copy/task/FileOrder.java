package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.sql.CopyOrder;
import java.io.IOException;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Warns if the files of a load with {@code time-column} come in a doubtful order. */
final class FileOrder {
  /** A column may round its times to seconds. */
  private static final long ROUNDING_MS = 1_000;

  private final CopyOrder order;
  private final List<SourceFile> files;
  private final String column;

  /** Null unless the load is a merge in a transaction. */
  private final @Nullable FileMarkers markers;

  /** The id of the marker for each file's content. */
  private final Map<SourceFile, String> ids = new HashMap<>();

  /** The latest time with which each content was merged before. */
  private final Map<String, Long> merged = new HashMap<>();

  FileOrder(Session session, CopyOrder order, List<SourceFile> files, FileKind kind)
      throws SQLException, IOException {
    this.order = order;
    this.files = files;
    column = order.format().keys().get(Name.TIME_COLUMN);
    boolean merges = order.spec().mode() == CopySpec.Mode.MERGE && order.spec().atomic();
    markers = merges ? new FileMarkers(session, order.spec().table()) : null;
    if (markers != null) {
      for (SourceFile file : files) {
        // A workbook's bytes differ each time it is saved.
        String content =
            kind == FileKind.XLSX
                ? String.join(
                    ",",
                    FileRows.first(
                        Integer.MAX_VALUE, file.content(), kind, order.format(), order.origin()))
                : FileMarkers.contentOf(file);
        ids.put(file, markers.idOf("merged", content));
      }
    }
  }

  /** The files without copies, which would give a key two newest rows. */
  List<SourceFile> choose(Consumer<String> log) throws IOException {
    FileKeys keys = order.format().keys();
    // Equal files have other rows if their names or directories are a part of the key.
    if (markers == null
        || keys.isOn(Name.HIVE)
        || order.spec().keys().stream().anyMatch(keys.get(Name.NAME_COLUMN)::equalsIgnoreCase)) {
      return files;
    }
    Map<Long, List<SourceFile>> byTime = new HashMap<>();
    List<SourceFile> chosen = new ArrayList<>();
    for (SourceFile file : files) {
      List<SourceFile> peers = byTime.computeIfAbsent(file.modifiedMs(), _ -> new ArrayList<>());
      if (isCopy(file, peers)) {
        log.accept("Skipped " + file.location() + ", which has the content and time of another.");
        continue;
      }
      if (!peers.isEmpty()) {
        log.accept(
            "%s and %s have the same time, so they must not share a key."
                .formatted(peers.getLast().location(), file.location()));
      }
      peers.add(file);
      chosen.add(file);
    }
    return chosen;
  }

  /** The id of a workbook covers neither its header, nor its rows after an error. */
  private boolean isCopy(SourceFile file, List<SourceFile> others) throws IOException {
    for (SourceFile other : others) {
      if (Objects.equals(ids.get(file), ids.get(other))
          && FileMarkers.contentOf(file).equals(FileMarkers.contentOf(other))) {
        return true;
      }
    }
    return false;
  }

  /** Reads a time as any of the databases prints it; 0 for NULL and other texts. */
  private static long timeMs(String text) {
    String iso = text.replaceFirst(" ", "T").replace(" ", "");
    return Times.parse(iso, ZoneOffset.UTC)
        .orElse(Times.parse(iso + "Z", ZoneOffset.UTC).orElse(0));
  }

  void beforeReplace(EmptyDay table) throws SQLException, IOException {
    Optional<String> rows = table.replacedRows();
    Optional<TargetColumn> time = TargetColumn.find(table.columns(), column);
    if (rows.isEmpty() || time.isEmpty() || files.isEmpty()) {
      return;
    }
    Session session = table.session();
    long newestMs =
        timeMs(session.string("select max(" + session.quote(time.get().name()) + ")" + rows.get()));
    if (files.stream().allMatch(file -> file.modifiedMs() + ROUNDING_MS <= newestMs)) {
      session.log(
          WarningCode.LOAD_OLDER_FILE.prefix()
              + files.getFirst().location()
              + " is older than the file whose rows it replaces.");
    }
  }

  void beforeMerge(Session session, LoadPolicy.Merged rows) throws SQLException {
    if (markers == null) {
      return;
    }
    markers.read(session, ids.values()).forEach((id, ms) -> merged.put(id, Long.parseLong(ms)));
    KnownFiles known = KnownFiles.in(order.target(), Map.of(), "");
    // Merge itself judges the file that has started the run.
    if (known.inTurn() && !order.spec().load().equals(known.trigger().location())) {
      find(session, rows, false, this::overtaken)
          .ifPresent(
              file ->
                  session.log(
                      WarningCode.LOAD_OLDER_FILE.prefix()
                          + file.location()
                          + " has an earlier time than a file that was loaded before it, so rows are left out."));
    }
    if (files.stream().anyMatch(this::isSentAgain)) {
      find(session, rows, true, this::undoing)
          .ifPresent(
              file ->
                  session.log(
                      WarningCode.LOAD_REPEATED.prefix()
                          + file.location()
                          + " has the content of an earlier file, and may undo the changes of a later one."));
    }
  }

  private Optional<SourceFile> overtaken(List<SourceFile> some, long rowMs) {
    return Optional.of(some.getFirst())
        .filter(first -> rowMs > first.modifiedMs())
        .filter(_ -> some.stream().allMatch(file -> mergedMs(file) == 0));
  }

  /** A row that has come from one of these files is only replaced by itself. */
  private Optional<SourceFile> undoing(List<SourceFile> some, long rowMs) {
    return some.stream()
        .filter(file -> isSentAgain(file) && mergedMs(file) < rowMs && rowMs < file.modifiedMs())
        .findFirst()
        .filter(_ -> some.stream().noneMatch(file -> mergedMs(file) == rowMs));
  }

  private long mergedMs(SourceFile file) {
    return merged.getOrDefault(ids.get(file), 0L);
  }

  private boolean isSentAgain(SourceFile file) {
    return mergedMs(file) != 0 && mergedMs(file) < file.modifiedMs();
  }

  /**
   * Tests the files of each time, such as an archive's members, with the table's times for their
   * keys.
   *
   * @param newest whether a key counts only for the newest of the files that have it
   */
  private Optional<SourceFile> find(
      Session session,
      LoadPolicy.Merged rows,
      boolean newest,
      BiFunction<List<SourceFile>, Long, Optional<SourceFile>> test)
      throws SQLException {
    Optional<TargetColumn> time = TargetColumn.find(rows.staged(), column);
    if (time.isEmpty() || order.spec().keys().stream().anyMatch(column::equalsIgnoreCase)) {
      return Optional.empty();
    }
    List<String> keys = TargetColumn.names(TargetColumn.match(order.spec().keys(), rows.staged()));
    String name = session.quote(time.get().name());
    String staged = session.quote(rows.staging());
    String query =
        "select distinct s.%1$s, t.%1$s from %2$s s join %3$s t on %4$s"
            .formatted(
                name,
                newest
                    ? "(select %1$s, max(%2$s) as %2$s from %3$s group by %1$s)"
                        .formatted(session.quote(keys, ", "), name, staged)
                    : staged,
                session.quote(rows.table()),
                keys.stream()
                    .map(key -> "t.%1$s = s.%1$s".formatted(session.quote(key)))
                    .collect(Collectors.joining(" and ")));
    // Only its time shows the file of a staged row.
    Map<Long, List<SourceFile>> byTime =
        files.stream().collect(Collectors.groupingBy(SourceFile::modifiedMs));
    for (List<String> row : session.rows(query, List.of())) {
      List<SourceFile> some = byTime.get(timeMs(row.getFirst()));
      Optional<SourceFile> found =
          some == null ? Optional.empty() : test.apply(some, timeMs(row.getLast()));
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  void record(Session session) throws SQLException {
    if (markers != null) {
      ids.forEach((file, id) -> merged.merge(id, file.modifiedMs(), Math::max));
      Map<String, String> values = new HashMap<>();
      merged.forEach((id, ms) -> values.put(id, Long.toString(ms)));
      markers.write(session, values);
    }
  }
}
