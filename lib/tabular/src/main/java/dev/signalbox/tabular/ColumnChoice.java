package dev.signalbox.tabular;

import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The columns that a load takes from a file, after {@code columns} and {@code rename}.
 *
 * @param positions the position of each in the file
 */
record ColumnChoice(List<String> names, List<Integer> positions, List<String> notes) {
  /** With {@code optional}, the file may lack a column that the job names, as JSON may. */
  static ColumnChoice of(List<String> all, LoadOptions options, boolean optional) {
    List<String> notes = new ArrayList<>();
    List<String> renamed = new ArrayList<>(all);
    for (String name : options.rename().keySet()) {
      if (position(all, name) >= 0) {
        renamed.set(position(all, name), options.rename().getOrDefault(name, name));
      } else {
        notes.add(missing("rename", name, all));
      }
    }
    List<Integer> positions = new ArrayList<>();
    for (String name : options.columns()) {
      int at = position(all, name) >= 0 ? position(all, name) : position(renamed, name);
      if (at >= 0) {
        positions.add(at);
      } else {
        notes.add(missing("columns", name, all));
      }
    }
    if (!notes.isEmpty() && (!optional || (positions.isEmpty() && !options.columns().isEmpty()))) {
      throw new TableFileException(notes.getLast());
    }
    if (positions.isEmpty()) {
      IntStream.range(0, all.size()).forEach(positions::add);
    }
    return new ColumnChoice(
        distinct(positions.stream().map(renamed::get).toList()),
        positions,
        notes.stream().map(note -> WarningCode.LOAD_COLUMN_CHOICE.prefix() + note + ".").toList());
  }

  /** The position of a name, in another case if there is no exact match; -1 if it is absent. */
  static int position(List<String> names, String name) {
    return names.contains(name)
        ? names.indexOf(name)
        : IntStream.range(0, names.size())
            .filter(at -> names.get(at).equalsIgnoreCase(name))
            .findFirst()
            .orElse(-1);
  }

  static String missing(String key, String name, List<String> all) {
    return "\"%s\" names the column %s, but the file has %s"
        .formatted(key, Quoting.quote(name), String.join(", ", all));
  }

  private static List<String> distinct(List<String> names) {
    Map<String, String> seen = new HashMap<>();
    for (String name : names) {
      String other = seen.put(name.toLowerCase(Locale.ROOT), name);
      if (other != null) {
        throw new TableFileException(
            "two columns are named %s and %s".formatted(Quoting.quote(other), Quoting.quote(name)),
            "Give one another name with \"rename\" in \"load\"",
            null);
      }
    }
    return names;
  }
}
