package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.database.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a program hands on to later tasks: the columns that it calls {@code values.NAME}. Several
 * rows become a list; see {@link OutputColumn}.
 */
final class HandedOn {
  private static final String PREFIX = "values.";
  private static final String ANNOUNCEMENT = "signalbox_update";

  private final String file;
  private final Map<String, String> values = new TreeMap<>();

  /**
   * @param file for lines {@code NAME=VALUE}, as every task has one
   */
  HandedOn(String file) {
    this.file = file;
  }

  /** The columns of a result that are task outputs. */
  List<OutputColumn> columns(List<Column> columns, String statement) {
    List<OutputColumn> gathered = new ArrayList<>(0);
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().startsWith(PREFIX)) {
        String name = columns.get(i).name().substring(PREFIX.length());
        gathered.add(new OutputColumn(i, name, statement));
      }
    }
    return gathered;
  }

  /** Records the columns of a complete result. */
  void put(List<OutputColumn> columns) {
    for (OutputColumn column : columns) {
      column.putInto(values);
      // Dataset announcements add up, also across the pods of one program, so each gets its own
      // name.
      for (String typed : List.of("", ":")) {
        String text = values.remove(ANNOUNCEMENT + typed);
        if (text != null) {
          values.put(
              "%s_%04x%x%s".formatted(ANNOUNCEMENT, values.size(), text.hashCode(), typed), text);
        }
      }
    }
  }

  Map<String, String> values() {
    return Map.copyOf(values);
  }

  void replace(Map<String, String> outputs) {
    values.clear();
    values.putAll(outputs);
  }

  void putAll(Map<String, String> outputs) {
    values.putAll(outputs);
  }

  /** The program has succeeded: later tasks may read what it hands on. */
  void write() throws RefusedException {
    if (values.isEmpty()) {
      return;
    }
    List<String> lines = new ArrayList<>(values.size());
    values.forEach((name, value) -> lines.add(name + "=" + value));
    try {
      Files.write(Path.of(file), lines);
    } catch (IOException e) {
      throw new RefusedException(
          ErrorCode.TASK_OUTPUTS_INVALID, "cannot write the task's outputs: " + e);
    }
  }
}
