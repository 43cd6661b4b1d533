package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.database.RejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects a program's task outputs: its result columns named {@code values.NAME}. */
final class SqlOutputs {
  private static final String PREFIX = "values.";
  private static final List<String> ANNOUNCEMENTS =
      List.of("signalbox_update", "signalbox_update:", "signalbox_event", "signalbox_event:");

  /**
   * A data check reports its table's columns as a task output only while all outputs stay within
   * this many bytes, which even a task in a Kubernetes pod can return.
   */
  private static final int COLUMNS_BYTES_MAX = 2_500;

  /** Further warnings get only their code, so that they fit beside the outputs of a pod. */
  private static final int WARNING_BYTES_MAX = 1_200;

  private final String file;
  private final boolean typed;
  private final Map<String, String> values = new TreeMap<>();

  /** {@code file} is the task's outputs file, which takes {@code NAME=VALUE} lines. */
  SqlOutputs(String file, boolean typed) {
    this.typed = typed;
    this.file = file;
  }

  List<OutputColumn> columns(List<Column> columns, String statement) {
    List<OutputColumn> gathered = new ArrayList<>(0);
    for (int i = 0; i < columns.size(); i++) {
      // Match in lower case: the queries generated for data checks use unquoted aliases for
      // portability, and some databases change their case.
      String plain = columns.get(i).name().toLowerCase(Locale.ROOT);
      if (plain.startsWith(Check.COUNT_OUTPUT)) {
        gathered.add(new OutputColumn(i, plain, statement));
      } else if (plain.startsWith(Check.COLUMNS_OUTPUT)) {
        describe(plain, columns.subList(0, i));
      } else if (columns.get(i).name().startsWith(PREFIX)) {
        String name = columns.get(i).name().substring(PREFIX.length());
        OutputColumn output = new OutputColumn(i, name, statement);
        gathered.add(typed && !name.startsWith("signalbox_") ? output.typed() : output);
      }
    }
    return gathered;
  }

  private void describe(String output, List<Column> columns) {
    String json =
        JsonArray.of(
            columns.stream().flatMap(each -> Stream.of(each.name(), each.type())).toList());
    if (Bounds.bytes(json) + values.values().stream().mapToInt(Bounds::bytes).sum()
        <= COLUMNS_BYTES_MAX) {
      values.put(output, json);
    }
  }

  /** Stores the task outputs from a fully read result. */
  void put(List<OutputColumn> columns) {
    for (OutputColumn column : columns) {
      column.putInto(values);
      // Outputs that announce a dataset update or an event must not overwrite earlier ones, even
      // those from another pod of the same program. So give each a unique name.
      for (String name : ANNOUNCEMENTS) {
        String text = values.remove(name);
        if (text != null) {
          String typed = name.endsWith(":") ? ":" : "";
          values.put(
              "%s_%04x%x%s".formatted(name.replace(":", ""), values.size(), text.hashCode(), typed),
              text);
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

  /** Writes the task outputs and warnings. Called after the program has succeeded. */
  void write(List<Warning> warnings) throws RejectedException {
    List<String> lines = new ArrayList<>();
    int bytes = 0;
    for (Warning warning : warnings) {
      bytes += Bounds.bytes(warning.outputLine());
      String line =
          (bytes <= WARNING_BYTES_MAX ? warning : warning.withText("see the task's log"))
              .outputLine();
      if (!lines.contains(line)) {
        lines.add(line);
      }
    }
    values.forEach((name, value) -> lines.add(name + "=" + value));
    if (lines.isEmpty()) {
      return;
    }
    try {
      Files.write(Path.of(file), lines);
    } catch (IOException e) {
      throw new RejectedException(
          ErrorCode.TASK_OUTPUTS_INVALID, "cannot write the task's outputs: " + e);
    }
  }
}
