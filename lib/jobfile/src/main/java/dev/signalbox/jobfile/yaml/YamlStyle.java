package dev.signalbox.jobfile.yaml;

import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** The style in which SnakeYAML writes the job files that importers generate. */
public final class YamlStyle extends Representer {
  private static final Pattern INTEGER = Pattern.compile("0|[1-9][0-9]*");

  /** Outside double quotes, a parser would normalize or drop these characters. */
  private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\u0085\u2028\u2029\ufeff]");

  private YamlStyle(DumperOptions options) {
    super(options);
    representers.put(String.class, text -> scalar((String) text));
    representers.put(
        YamlJson.Typed.class,
        typed -> new Yaml().compose(new StringReader(((YamlJson.Typed) typed).json())));
    multiRepresenters.put(
        List.class, list -> representSequence(Tag.SEQ, (List<?>) list, FlowStyle.FLOW));
  }

  /** Writes a document of maps, lists and strings. */
  public static String dump(Map<String, ?> document) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(FlowStyle.BLOCK);
    options.setSplitLines(false);
    options.setDereferenceAliases(true);
    return new Yaml(new YamlStyle(options), options).dump(document);
  }

  /** Requesting the plain style is safe, because SnakeYAML adds quotes where they are needed. */
  private Node scalar(String text) {
    // A cron rule is quoted, so that it stays valid YAML if a user makes its first field a star.
    ScalarStyle oneLine = text.contains(" *") ? ScalarStyle.SINGLE_QUOTED : ScalarStyle.PLAIN;
    ScalarStyle style = text.contains("\n") ? ScalarStyle.LITERAL : oneLine;
    return representScalar(
        INTEGER.matcher(text).matches() ? Tag.INT : Tag.STR,
        text,
        NEEDS_ESCAPE.matcher(text).find() ? ScalarStyle.DOUBLE_QUOTED : style);
  }
}
