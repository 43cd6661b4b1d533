package dev.signalbox.copy.file;

import dev.signalbox.copy.table.InputGuards;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.tabular.FileLayout;
import dev.signalbox.tabular.Line;
import dev.signalbox.tabular.Lines;
import dev.signalbox.tabular.TableFile;
import dev.signalbox.tabular.TableFileException;
import dev.signalbox.tabular.TextRows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of several files as one table. Each file has its own header, and columns are matched by
 * name. JSON files may lack keys. Another file may add or lack columns, but not both, because a
 * renamed one would be half NULL.
 */
final class ManyFiles {
  private final Map<String, TextRows> tables = new LinkedHashMap<>();
  private final Map<String, Integer> positions = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final List<String> names = new ArrayList<>();
  private final boolean spreadsheet;
  private char delimiter;
  private final Map<String, Integer> filePositions = new HashMap<>();
  private String current = "";

  /** The warnings about renamed JSON fields, with their files. */
  private final Map<String, String> renamed = new LinkedHashMap<>();

  private final boolean json;

  ManyFiles(Map<String, Path> files, FileKind kind, FileFormat format, JobOrigin origin)
      throws IOException {
    spreadsheet = kind == FileKind.XLSX;
    json = kind.isJson();
    for (Map.Entry<String, Path> file : files.entrySet()) {
      current = file.getKey();
      filePositions.put(current, filePositions.size());
      try {
        FileLayout layout = FileRows.layout(file.getValue(), kind, format, origin);
        if (layout.keys().filter(List::isEmpty).isEmpty()) {
          add(new TextRows(layout, format), layout.delimiter(), kind);
        }
      } catch (TableFileException e) {
        throw named(e);
      }
    }
  }

  private void add(TextRows table, char ownDelimiter, FileKind kind) {
    List<String> own = table.names();
    if (own.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().count() < own.size()) {
      throw new TableFileException("its names " + own + " must differ in more than case");
    }
    if (!tables.isEmpty() && !kind.isJson()) {
      long shared = own.stream().filter(positions::containsKey).count();
      if (shared < Math.min(own.size(), names.size())) {
        throw new TableFileException(
            "it has the columns "
                + own
                + ", and earlier files have "
                + names
                + "; load it separately");
      }
      if (ownDelimiter != delimiter) {
        throw new TableFileException(
            "it has another delimiter than earlier files; load it separately");
      }
    }
    for (String name : own) {
      if (positions.putIfAbsent(name, names.size()) == null) {
        names.add(name);
      }
    }
    delimiter = ownDelimiter;
    tables.put(current, table);
  }

  /** The files that lack some of the columns. */
  Set<String> narrowFiles() {
    Set<String> narrow = new HashSet<>(tables.keySet());
    tables.forEach(
        (file, table) -> {
          if (table.names().size() == names.size()) {
            narrow.remove(file);
          }
        });
    return narrow;
  }

  /** The file that is being read. */
  String current() {
    return current;
  }

  int position() {
    return filePositions.getOrDefault(current, 0);
  }

  TableFileException named(TableFileException error) {
    return error.at(current);
  }

  boolean hasGuessedHeader() {
    return tables.values().stream().anyMatch(TextRows::hasGuessedHeader);
  }

  /** Each different note once, with the first file to which it applies. */
  List<String> notes() {
    Map<String, String> first = new LinkedHashMap<>(renamed);
    tables.forEach((file, table) -> table.notes().forEach(note -> first.putIfAbsent(note, file)));
    return first.entrySet().stream()
        .map(note -> note.getKey() + " (" + note.getValue() + ")")
        .toList();
  }

  TableFile table(FileFormat format, JobOrigin origin) throws IOException {
    var layout =
        new FileLayout(
            Reader::new,
            delimiter,
            spreadsheet,
            Optional.of(names),
            new TableFileException("the file cannot be decoded"),
            List.of());
    try {
      return new TableFile(layout, names.isEmpty() ? format : format.withNames(names), origin);
    } catch (TableFileException e) {
      throw current.isEmpty() ? e : named(e);
    }
  }

  private final class Reader implements Lines {
    private final Iterator<Map.Entry<String, TextRows>> rest = tables.entrySet().iterator();
    private @Nullable Lines open;
    private int[] targets = {};
    private final long[] filled = new long[names.size()];
    private long rows;

    @Override
    public @Nullable Line next() throws IOException {
      Line row = open == null ? null : open.next();
      while (row == null && rest.hasNext()) {
        close();
        Map.Entry<String, TextRows> file = rest.next();
        current = file.getKey();
        targets =
            file.getValue().names().stream()
                .mapToInt(name -> Objects.requireNonNull(positions.get(name)))
                .toArray();
        if (json && rows >= InputGuards.REQUIRED_ROWS) {
          findRenamed();
        }
        open = file.getValue().open();
        row = open.next();
      }
      return row == null ? null : arranged(row);
    }

    /** Finds the fields that all earlier rows have, and that give way to a new one. */
    private void findRenamed() {
      boolean adds = IntStream.of(targets).anyMatch(at -> filled[at] == 0);
      for (int at = 0; adds && at < filled.length; at++) {
        if (filled[at] == rows && !IntStream.of(targets).boxed().toList().contains(at)) {
          renamed.putIfAbsent(
              WarningCode.COPY_MISSING_COLUMN.prefix()
                  + "a file has a new field, and lacks %s, which is NULL in its rows."
                      .formatted(Quoting.quote(names.get(at))),
              current);
        }
      }
    }

    private Line arranged(Line row) {
      rows++;
      String[] texts = new String[names.size()];
      Line.Form[] forms = new Line.Form[names.size()];
      Arrays.fill(texts, "");
      Arrays.fill(forms, Line.Form.NULL);
      for (int at = 0; at < targets.length; at++) {
        texts[targets[at]] = row.texts()[at];
        forms[targets[at]] = row.forms()[at];
        filled[targets[at]] += row.forms()[at] == Line.Form.NULL ? 0 : 1;
      }
      return new Line(row.number(), texts, forms);
    }

    @Override
    public void close() throws IOException {
      if (open != null) {
        open.close();
      }
    }
  }
}
