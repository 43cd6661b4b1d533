package dev.signalbox.jobfile.yaml;

import dev.signalbox.jobfile.yaml.Problem.Place;
import java.util.List;

/** A node of a YAML document, with its source position. */
public sealed interface YamlNode {
  Place place();

  /** The name of the node's type in messages. */
  String kind();

  /** A scalar's text; empty for a list or a map. */
  default String text() {
    return "";
  }

  /** A list's items. Any other node counts as a list of one. */
  default List<YamlNode> items() {
    return List.of(this);
  }

  /** A scalar, which is {@code plain} if it was written without quotes. */
  record Scalar(Place place, String text, boolean plain) implements YamlNode {
    public boolean isNull() {
      return plain
          && (text.isEmpty()
              || text.equals("~")
              || text.equals("null")
              || text.equals("Null")
              || text.equals("NULL"));
    }

    @Override
    public String kind() {
      if (isNull()) {
        return "null";
      }
      if (plain && text.matches("[-+]?[0-9]+")) {
        return "a number";
      }
      return "a string";
    }
  }

  record Sequence(Place place, List<YamlNode> items) implements YamlNode {
    @Override
    public String kind() {
      return "a list";
    }
  }

  record Mapping(Place place, List<Entry> entries) implements YamlNode {
    @Override
    public String kind() {
      return "a map";
    }
  }

  record Entry(Scalar key, YamlNode value) {}
}
