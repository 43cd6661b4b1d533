package dev.signalbox.importers.optimus;

import dev.signalbox.jobfile.schedule.GoDuration;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Merges into an Optimus specification what it inherits from parent {@code this.yaml} files. */
final class OptimusParents {
  /** Parent and child list items are matched by the first of these keys that they have. */
  private static final List<String> NAMES = List.of("name", "on", "job", "http");

  /** In these maps a key of the child wins even if its value is empty. */
  private static final Set<String> TEXT_MAPS = Set.of("config", "labels");

  /** Optimus treats false in these, and 0 in {@link #NUMBERS}, as unset, and inherits instead. */
  private static final Set<String> FLAGS =
      Set.of("depends_on_past", "catch_up", "exponential_backoff");

  private static final Set<String> NUMBERS = Set.of("version", "count", "delay");

  private static final Set<String> NOT_INHERITED =
      Set.of(
          ".name",
          ".behavior.webhook",
          ".task.version",
          ".task.alert",
          ".task.window.preset",
          ".task.window.shift_by",
          ".task.window.location",
          ".hooks.version",
          ".hooks.alert");

  private OptimusParents() {}

  static YamlNode merge(YamlNode child, YamlNode parent) {
    return merge("", child, inheritable("", parent));
  }

  private static YamlNode inheritable(String path, YamlNode node) {
    return switch (node) {
      case YamlNode.Scalar scalar -> scalar;
      case YamlNode.Sequence list ->
          new YamlNode.Sequence(
              list.place(), list.items().stream().map(item -> inheritable(path, item)).toList());
      case YamlNode.Mapping map -> {
        List<YamlNode.Entry> entries = new ArrayList<>();
        for (YamlNode.Entry entry : map.entries()) {
          String field = path + "." + entry.key().text();
          if (!NOT_INHERITED.contains(field)) {
            entries.add(new YamlNode.Entry(entry.key(), inheritable(field, entry.value())));
          }
        }
        yield new YamlNode.Mapping(map.place(), entries);
      }
    };
  }

  private static YamlNode merge(String key, YamlNode child, YamlNode parent) {
    if (isUnset(key, child)) {
      return parent;
    }
    if (child instanceof YamlNode.Mapping own && parent instanceof YamlNode.Mapping more) {
      return new YamlNode.Mapping(own.place(), entries(key, own.entries(), more.entries()));
    }
    if (child instanceof YamlNode.Sequence own && parent instanceof YamlNode.Sequence more) {
      return new YamlNode.Sequence(own.place(), items(own.items(), more.items()));
    }
    return child;
  }

  private static boolean isUnset(String key, YamlNode node) {
    String text = node instanceof YamlNode.Scalar scalar ? scalar.text() : "";
    return OptimusFields.isEmpty(node)
        || (FLAGS.contains(key) && !Fields.parseBoolean(text).orElse(true))
        || (NUMBERS.contains(key)
            && GoDuration.parseMs(OptimusFields.decimal(text)).orElse(1) == 0);
  }

  private static List<YamlNode.Entry> entries(
      String key, List<YamlNode.Entry> child, List<YamlNode.Entry> parent) {
    Map<String, YamlNode.Entry> all = new LinkedHashMap<>();
    child.forEach(entry -> all.put(entry.key().text(), entry));
    for (YamlNode.Entry entry : parent) {
      String field = entry.key().text();
      all.merge(
          field,
          entry,
          (own, more) ->
              TEXT_MAPS.contains(key)
                  ? own
                  : new YamlNode.Entry(own.key(), merge(field, own.value(), more.value())));
    }
    return List.copyOf(all.values());
  }

  private static List<YamlNode> items(List<YamlNode> child, List<YamlNode> parent) {
    List<YamlNode> all = new ArrayList<>(child);
    for (YamlNode item : parent) {
      // Items of the same name are merged. Unnamed ones, such as alert channels, are appended.
      int same =
          name(item).isEmpty()
              ? -1
              : all.stream().map(OptimusParents::name).toList().indexOf(name(item));
      if (same < 0) {
        all.add(item);
      } else {
        all.set(same, merge("", all.get(same), item));
      }
    }
    return all;
  }

  /** The name by which a list item is matched: the value of its first key in {@link #NAMES}. */
  static Optional<String> name(YamlNode item) {
    if (item instanceof YamlNode.Mapping map) {
      for (String key : NAMES) {
        for (YamlNode.Entry entry : map.entries()) {
          if (entry.key().text().equals(key)) {
            return entry.value() instanceof YamlNode.Scalar scalar
                ? Optional.of(scalar.text())
                : name(entry.value());
          }
        }
      }
    }
    return Optional.empty();
  }
}
