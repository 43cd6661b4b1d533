package dev.signalbox.importers.optimus;

import dev.signalbox.core.text.Spans;
import dev.signalbox.jobfile.schedule.GoDuration;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The fields of an Optimus specification. Tracks which were read, so that the rest are reported as
 * unsupported instead of silently dropped.
 */
public final class OptimusFields {
  private static final String NO_COUNTERPART = "has no equivalent in Signalbox";

  private final String path;
  private final YamlNode node;

  /** Import notes by field path. An unread field has the note that it is unsupported. */
  private final Map<String, String> notes;

  private OptimusFields(String path, YamlNode node, Map<String, String> notes) {
    this.path = path;
    this.node = node;
    this.notes = notes;
  }

  public static OptimusFields of(YamlNode root) {
    Map<String, String> notes = new TreeMap<>();
    gather("", root, notes);
    return new OptimusFields("", root, notes);
  }

  private static void gather(String path, YamlNode node, Map<String, String> notes) {
    switch (node) {
      case YamlNode.Scalar scalar -> {
        if (!isEmpty(scalar)) {
          notes.put(path, NO_COUNTERPART);
        }
      }
      case YamlNode.Sequence list -> {
        for (int i = 0; i < list.items().size(); i++) {
          gather(item(path, list, i), list.items().get(i), notes);
        }
      }
      case YamlNode.Mapping map ->
          map.entries().forEach(e -> gather(join(path, e.key().text()), e.value(), notes));
    }
  }

  static void checkKeys(YamlNode node, Problems problems) {
    if (node instanceof YamlNode.Sequence list) {
      list.items().forEach(item -> checkKeys(item, problems));
    } else if (node instanceof YamlNode.Mapping map) {
      Set<String> keys = new HashSet<>();
      for (YamlNode.Entry entry : map.entries()) {
        if (!keys.add(entry.key().text())) {
          Fields.duplicate(problems, entry.key(), "this map");
        }
        checkKeys(entry.value(), problems);
      }
    }
  }

  private static String join(String path, String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  private static String item(String path, YamlNode.Sequence list, int i) {
    return path + "[" + OptimusParents.name(list.items().get(i)).orElse("" + i) + "]";
  }

  /** As in Optimus, a blank value counts as absent. */
  static boolean isEmpty(YamlNode node) {
    return node instanceof YamlNode.Scalar scalar && (scalar.isNull() || scalar.text().isBlank());
  }

  private Optional<YamlNode> node(String key) {
    return node instanceof YamlNode.Mapping map
        ? map.entries().stream()
            .filter(entry -> entry.key().text().equals(key))
            .map(YamlNode.Entry::value)
            .reduce((first, last) -> last)
        : Optional.empty();
  }

  /** The field's text; empty if there is none. */
  String text(String key) {
    notes.remove(join(path, key));
    return node(key)
        .filter(value -> value instanceof YamlNode.Scalar && !isEmpty(value))
        .map(value -> ((YamlNode.Scalar) value).text().strip())
        .orElse("");
  }

  boolean flag(String key) {
    String text = text(key);
    Optional<Boolean> value = Fields.parseBoolean(text);
    if (value.isEmpty() && !text.isEmpty()) {
      note(key, Problems.quote(text) + " is not a boolean, and was read as false");
    }
    return value.orElse(false);
  }

  /** An integer of YAML 1.1, in decimal; any other text is returned unchanged. */
  String integer(String key) {
    return decimal(text(key));
  }

  static String decimal(String text) {
    String digits = text.replace("_", "").replaceFirst("^0o", "0").replaceFirst("\\.0*$", "");
    if (digits.matches("\\+?(0[0-7]{0,9}|[1-9][0-9]{0,9}|0x\\p{XDigit}{1,8})")) {
      return Long.decode(digits).toString();
    }
    return text;
  }

  /** Converts a Go duration to job file syntax. Other text is returned unchanged. */
  String duration(String key) {
    String text = text(key);
    OptionalLong ms = GoDuration.parseMs(text);
    return ms.isPresent() ? Spans.text(ms.getAsLong()) : text;
  }

  List<String> keys() {
    return node instanceof YamlNode.Mapping map
        ? map.entries().stream().map(entry -> entry.key().text()).toList()
        : List.of();
  }

  /** The nested fields; empty if the value is not a map. */
  public OptimusFields map(String key) {
    YamlNode none = new YamlNode.Mapping(node.place(), List.of());
    return new OptimusFields(join(path, key), node(key).orElse(none), notes);
  }

  List<OptimusFields> items(String key) {
    List<OptimusFields> items = new ArrayList<>();
    if (node(key).orElse(null) instanceof YamlNode.Sequence list) {
      for (int i = 0; i < list.items().size(); i++) {
        items.add(new OptimusFields(item(join(path, key), list, i), list.items().get(i), notes));
      }
    }
    return items;
  }

  /** The strings of a list. A single string counts as a list of one. */
  public List<String> list(String key) {
    String one = text(key);
    List<String> texts = new ArrayList<>(one.isEmpty() ? List.of() : List.of(one));
    if (node(key).orElse(null) instanceof YamlNode.Sequence list) {
      for (int i = 0; i < list.items().size(); i++) {
        if (list.items().get(i) instanceof YamlNode.Scalar scalar) {
          texts.add(scalar.text());
          notes.remove(item(join(path, key), list, i));
        }
      }
    }
    return texts;
  }

  /** This map's scalar values, unmodified. */
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    if (node instanceof YamlNode.Mapping map) {
      for (YamlNode.Entry entry : map.entries()) {
        if (entry.value() instanceof YamlNode.Scalar scalar) {
          texts.put(entry.key().text(), scalar.isNull() ? "" : scalar.text());
          notes.remove(join(path, entry.key().text()));
        }
      }
    }
    return texts;
  }

  /** Adds an import note if the field is set. */
  void explain(String key, String what) {
    if (!text(key).isEmpty()) {
      note(key, what);
    }
  }

  void note(String key, String what) {
    notes.put(join(path, key), what);
  }

  /** The notes for the user to review, each prefixed with its field's path. */
  List<String> notes() {
    return notes.entrySet().stream().map(note -> note.getKey() + ": " + note.getValue()).toList();
  }
}
