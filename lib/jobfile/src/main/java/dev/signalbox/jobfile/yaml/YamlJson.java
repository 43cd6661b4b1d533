package dev.signalbox.jobfile.yaml;

import dev.signalbox.core.text.JsonArray;
import java.util.Locale;
import java.util.stream.Collectors;

/** Converts the lists and maps that are values in a job file to JSON. */
public final class YamlJson {
  /** A value that the writers emit with its JSON type, instead of as a string. */
  public record Typed(String json) {}

  private YamlJson() {}

  /** Converts a list or map to a scalar that holds its JSON. Scalars are unchanged. */
  public static YamlNode flatten(YamlNode node) {
    return node instanceof YamlNode.Scalar
        ? node
        : new YamlNode.Scalar(node.place(), json(node), false);
  }

  public static YamlNode flattenValues(YamlNode node) {
    return node instanceof YamlNode.Mapping map
        ? new YamlNode.Mapping(
            map.place(),
            map.entries().stream()
                .map(entry -> new YamlNode.Entry(entry.key(), flatten(entry.value())))
                .toList())
        : node;
  }

  /** Converts to JSON. Only valid JSON numbers become numbers, so {@code 007} stays a string. */
  public static String json(YamlNode node) {
    return switch (node) {
      case YamlNode.Scalar scalar when scalar.isNull() -> "null";
      case YamlNode.Scalar scalar
          when scalar.plain() && scalar.text().matches("True|TRUE|False|FALSE") ->
          scalar.text().toLowerCase(Locale.ROOT);
      case YamlNode.Scalar scalar ->
          scalar.plain() && JsonArray.isJson(scalar.text())
              ? scalar.text()
              : JsonArray.quoted(scalar.text());
      case YamlNode.Sequence list ->
          list.items().stream().map(YamlJson::json).collect(Collectors.joining(",", "[", "]"));
      case YamlNode.Mapping map ->
          map.entries().stream()
              .map(entry -> JsonArray.quoted(entry.key().text()) + ":" + json(entry.value()))
              .collect(Collectors.joining(",", "{", "}"));
    };
  }
}
