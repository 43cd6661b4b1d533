package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.Copy;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Remembers which files were appended to a table, by their locations, contents and first rows. */
final class AppendedFiles {
  /** A marker has this many first rows. A later file is searched a little further for them. */
  private static final int ROWS_KEPT = 16;

  private static final int ROWS_SEARCHED = 1_000;

  /** So many first rows lead to their file's marker, so that a correction may have another name. */
  private static final int ROWS_INDEXED = 4;

  private final CopyOrder order;
  private final List<SourceFile> all;
  private final FileKind kind;
  private final FileMarkers markers;

  /** The value of this copy's markers. The log itself recognizes a retry of the copy. */
  private final String owner;

  private final Map<String, SourceFile> fresh = new LinkedHashMap<>();
  private final List<SourceFile> repeated = new ArrayList<>();

  /** The size and hash of each file. */
  private final Map<SourceFile, String> contents = new HashMap<>();

  /** The markers of contents, and those of locations and rows, which describe their last files. */
  private final Map<String, String> earlier;

  /** The same markers for the files of this copy. */
  private final Map<String, String> later = new HashMap<>();

  AppendedFiles(Session session, CopyOrder order, List<SourceFile> files, FileKind kind)
      throws SQLException, IOException {
    this.order = order;
    this.kind = kind;
    all = files;
    markers = new FileMarkers(session, order.spec().table());
    owner = FileMarkers.hash(order.id());
    for (SourceFile file : files) {
      contents.put(file, FileMarkers.contentOf(file));
      if (fresh.putIfAbsent(idOf(file, contentOf(file)), file) != null) {
        repeated.add(file);
      }
    }
    Map<String, String> owners = markers.read(session, fresh.keySet());
    owners.values().removeIf(owner::equals);
    owners.keySet().forEach(id -> repeated.add(fresh.remove(id)));
    List<String> ids = new ArrayList<>();
    for (SourceFile file : fresh.values()) {
      ids.add(idOf(file, ""));
      ids.add(markers.idOf("", contentOf(file)));
      if (findsRenamed()) {
        rowIds(firstRows(file, ROWS_KEPT), ROWS_KEPT).forEach(ids::add);
      }
    }
    earlier = markers.read(session, ids);
  }

  private String contentOf(SourceFile file) {
    return contents.getOrDefault(file, "");
  }

  private String idOf(SourceFile file, String content) {
    return markers.idOf(file.location().replaceFirst("(?i)\\.gz$", ""), content);
  }

  private Stream<String> rowIds(List<String> rows, int count) {
    return rows.stream().limit(count).map(row -> markers.idOf("", "row " + row));
  }

  /** The files to load. With {@code once}, those that another copy has appended are left out. */
  List<SourceFile> choose(Copy.Context context) throws SQLException, IOException {
    List<String> problems = new ArrayList<>();
    for (SourceFile file : repeated) {
      if (isOnce()) {
        context.log().line("Skipped " + file.location() + ", which was appended before.");
      } else if (problems.isEmpty() && hasRows(context, file)) {
        problems.add(
            file.location()
                + " was appended before, so its rows are doubled. Set \"once\" in \"load\".");
      }
    }
    for (SourceFile file : fresh.values()) {
      List<String> rows = firstRows(file, ROWS_SEARCHED);
      String id = markers.idOf("", contentOf(file));
      boolean known =
          later.put(id, owner) != null || !earlier.getOrDefault(id, owner).equals(owner);
      if (known && hasRows(context, file)) {
        problems.add(
            file.location()
                + " has the content of a file with another name, so its rows are doubled.");
      } else if (continues(file, rows, earlier.get(idOf(file, "")), 1)) {
        problems.add(
            file.location()
                + " has changed since it was appended, so the table has both versions. Use \"mode: merge\".");
      } else if (isRenamedVersion(file, rows)) {
        problems.add(
            file.location()
                + " repeats rows of a file with another name, so the table has both versions. Use \"mode: merge\".");
      }
      String marker =
          contentOf(file) + " " + String.join(",", rows.stream().limit(ROWS_KEPT).toList());
      later.put(idOf(file, ""), marker);
      rowIds(rows, findsRenamed() ? ROWS_INDEXED : 0).forEach(row -> later.put(row, marker));
    }
    problems.forEach(text -> context.log().line(WarningCode.LOAD_REPEATED.prefix() + text));
    return isOnce() ? List.copyOf(fresh.values()) : all;
  }

  private boolean isOnce() {
    return order.format().keys().isOn(Name.ONCE);
  }

  /** Whether the files may repeat rows, which {@code time-column} tells apart. */
  private boolean areSnapshots() {
    return order.format().keys().has(Name.TIME_COLUMN);
  }

  private boolean findsRenamed() {
    return isOnce() && !areSnapshots();
  }

  private boolean hasRows(Copy.Context context, SourceFile file) throws SQLException, IOException {
    return new FileInput(context, List.of(file), kind).mayHaveRows();
  }

  private List<String> firstRows(SourceFile file, int count) throws IOException {
    return kind == FileKind.PARQUET
        ? List.of()
        : FileRows.first(count, file.content(), kind, order.format(), order.origin());
  }

  /** If one file has equal rows, so may two unrelated ones. */
  private boolean isRenamedVersion(SourceFile file, List<String> rows) {
    return findsRenamed()
        && Set.copyOf(rows).size() == rows.size()
        && rowIds(rows, ROWS_KEPT)
            .flatMap(id -> Stream.of(earlier.get(id), later.get(id)))
            .anyMatch(marker -> continues(file, rows, marker, 2));
  }

  /**
   * Whether the file corrects or continues the marker's file, and has at least so many of its rows.
   * A partner may also use one name for new rows each day.
   */
  private boolean continues(
      SourceFile file, List<String> rows, @Nullable String marker, int keptMin) {
    if (marker == null || marker.startsWith(contentOf(file) + " ")) {
      return false;
    }
    if (kind == FileKind.PARQUET) {
      return isOnce() && !areSnapshots();
    }
    List<String> parts = List.of(marker.strip().split(" ", -1));
    List<String> before = parts.size() < 3 ? List.of() : List.of(parts.getLast().split(",", -1));
    long kept = before.stream().filter(rows::contains).count();
    boolean grown = kept == before.size() && sizeIn(contentOf(file)) > sizeIn(marker);
    return kept >= keptMin && (grown || (!areSnapshots() && 2 * kept >= before.size()));
  }

  private static long sizeIn(String marker) {
    return Long.parseLong(marker.substring(0, marker.indexOf(' ')));
  }

  /** Call this while the copy holds the table's lock, or after a driver has published its rows. */
  void record(Session session) throws SQLException {
    Map<String, String> owners = markers.read(session, fresh.keySet());
    boolean undoable = session.product() != Product.OTHER;
    if (undoable && isOnce() && !owners.values().stream().allMatch(owner::equals)) {
      throw CopyErrors.failed("another run has just appended one of the files; a retry skips it");
    }
    Map<String, String> values = new HashMap<>(later);
    fresh.keySet().stream()
        .filter(id -> !owners.containsKey(id))
        .forEach(id -> values.put(id, owner));
    markers.write(session, values);
  }
}
