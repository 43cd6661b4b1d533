package dev.signalbox.jobfile.yaml;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.jobfile.yaml.Problem.Place;
import dev.signalbox.jobfile.yaml.YamlReader.Rejected;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;

/**
 * Builds the tree of one YAML document, with aliases and merge keys resolved.
 *
 * <p>An alias shares its anchor's node, but counts toward the limits as a copy. The document is
 * therefore rejected before anything walks an oversized tree.
 */
final class YamlTree {
  static final int DEPTH_MAX = 12;
  private static final int NODES_MAX = 200_000;
  private static final int CHARS_MAX = YamlReader.BYTES_MAX;

  private static final String STANDARD_TAG = "tag:yaml.org,2002:";
  private static final Set<String> TAGS =
      Set.of("str", "int", "float", "bool", "timestamp", "map", "seq", "merge");

  /** An anchored node, with the size that each alias of it adds. */
  private record Anchor(YamlNode node, int nodes, int chars, int height) {}

  private final Parser events;
  private final Map<String, Anchor> anchors = new HashMap<>();
  private int nodes;
  private int chars;

  /** The greatest depth inside the node that is being read. */
  private int deepest;

  private boolean hasAliases;

  YamlTree(Parser events) {
    this.events = events;
  }

  /** Reads the node that starts at the next event. */
  YamlNode read() {
    return node(0);
  }

  private YamlNode node(int depth) {
    NodeEvent event = (NodeEvent) events.getEvent();
    Place place = YamlReader.place(event.getStartMark());
    if (event instanceof AliasEvent) {
      return alias(event.getAnchor(), place, depth);
    }
    String name = event.getAnchor();
    if (name != null) {
      // A redefined anchor must not resolve to its old node from inside the new one.
      anchors.remove(name);
    }
    int nodesBefore = nodes;
    int charsBefore = chars;
    int deepestBefore = deepest;
    deepest = 0;
    YamlNode node = content(event, place, depth);
    if (name != null) {
      anchors.put(
          name, new Anchor(node, nodes - nodesBefore, chars - charsBefore, deepest - depth));
    }
    deepest = Math.max(deepest, deepestBefore);
    return node;
  }

  private YamlNode content(NodeEvent event, Place place, int depth) {
    if (event instanceof ScalarEvent scalar) {
      checkTag(scalar.getTag(), place);
      count(place, 1, scalar.getValue().length(), depth);
      boolean plain = scalar.isPlain() && !(STANDARD_TAG + "str").equals(scalar.getTag());
      return new YamlNode.Scalar(place, scalar.getValue(), plain);
    }
    checkTag(((CollectionStartEvent) event).getTag(), place);
    count(place, 1, 0, depth);
    if (event instanceof MappingStartEvent start) {
      // The start event also covers any anchor and tag before the map, so use its end.
      Place end = YamlReader.place(start.getEndMark());
      return mapping(start.isFlow() ? new Place(end.line(), end.column() - 1) : end, depth);
    }
    List<YamlNode> items = new ArrayList<>();
    while (!skip(Event.ID.SequenceEnd)) {
      items.add(node(depth + 1));
    }
    return new YamlNode.Sequence(place, items);
  }

  private boolean skip(Event.ID id) {
    return events.checkEvent(id) && events.getEvent().is(id);
  }

  private YamlNode alias(String name, Place place, int depth) {
    Anchor anchor = anchors.get(name);
    if (anchor == null) {
      throw new Rejected(
          place,
          ErrorCode.JOB_SYNTAX,
          ("the alias %s has no complete anchor before it in this document; define the anchor, or"
                  + " quote the value if it is text")
              .formatted(Problems.quote("*" + name)));
    }
    hasAliases = true;
    count(place, anchor.nodes(), anchor.chars(), depth + anchor.height());
    return anchor.node();
  }

  private void count(Place place, int moreNodes, int moreChars, int depth) {
    nodes += moreNodes;
    chars += moreChars;
    deepest = Math.max(deepest, depth);
    String expanded = hasAliases ? " when aliases are expanded" : "";
    if (depth > DEPTH_MAX) {
      throw new Rejected(
          place,
          ErrorCode.JOB_UNSUPPORTED_YAML,
          "nested more than " + DEPTH_MAX + " levels deep" + expanded);
    }
    if (nodes > NODES_MAX) {
      throw new Rejected(
          place, ErrorCode.JOB_TOO_LARGE, "more than " + NODES_MAX + " values" + expanded);
    }
    if (chars > CHARS_MAX) {
      throw new Rejected(
          place, ErrorCode.JOB_TOO_LARGE, "more than " + CHARS_MAX + " characters" + expanded);
    }
  }

  private YamlNode mapping(Place place, int depth) {
    List<YamlNode.Entry> entries = new ArrayList<>();
    List<YamlNode> merged = new ArrayList<>();
    boolean hasMergeKey = false;
    while (!skip(Event.ID.MappingEnd)) {
      YamlNode key = node(depth + 1);
      YamlNode value = node(depth + 1);
      if (!(key instanceof YamlNode.Scalar name)) {
        throw new Rejected(
            key.place(),
            ErrorCode.JOB_UNSUPPORTED_YAML,
            "a key must be a string, not " + key.kind());
      }
      if (!name.plain() || !name.text().equals("<<")) {
        entries.add(new YamlNode.Entry(name, value));
      } else if (hasMergeKey) {
        throw new Rejected(
            key.place(),
            ErrorCode.JOB_DUPLICATE,
            "a map can have only one merge key; write <<: [*first, *second]");
      } else {
        hasMergeKey = true;
        merged.addAll(value.items());
      }
    }
    return new YamlNode.Mapping(place, hasMergeKey ? merge(entries, merged) : entries);
  }

  /** The map's own keys take precedence, then those of earlier sources. */
  private static List<YamlNode.Entry> merge(List<YamlNode.Entry> own, List<YamlNode> sources) {
    Set<String> keys = new HashSet<>();
    own.forEach(entry -> keys.add(entry.key().text()));
    List<YamlNode.Entry> entries = new ArrayList<>();
    for (YamlNode source : sources) {
      if (!(source instanceof YamlNode.Mapping map)) {
        throw new Rejected(
            source.place(),
            ErrorCode.JOB_WRONG_TYPE,
            "the merge key << takes a map or a list of maps, not " + source.kind());
      }
      // Keeps duplicate keys within one merged map, so that they are reported later.
      map.entries().stream().filter(e -> !keys.contains(e.key().text())).forEach(entries::add);
      map.entries().forEach(entry -> keys.add(entry.key().text()));
    }
    entries.addAll(own);
    return entries;
  }

  private static void checkTag(@Nullable String tag, Place place) {
    if (tag != null
        && !(tag.startsWith(STANDARD_TAG) && TAGS.contains(tag.substring(STANDARD_TAG.length())))) {
      throw new Rejected(
          place,
          ErrorCode.JOB_UNSUPPORTED_YAML,
          ("the tag %s is not supported; if the value starts with !, as a negated condition does,"
                  + " put the whole value in quotes")
              .formatted(Problems.quote(tag.replace(STANDARD_TAG, "!!"))));
    }
  }
}
