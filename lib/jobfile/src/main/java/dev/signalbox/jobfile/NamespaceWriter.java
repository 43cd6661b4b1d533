package dev.signalbox.jobfile;

import dev.signalbox.core.job.FullName;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds the namespace to a job file's text, if only the request specified it. */
public final class NamespaceWriter {
  private static final Pattern LINE_BREAK = Pattern.compile("\\R");

  private NamespaceWriter() {}

  /** Returns the text unchanged if it needs no namespace. {@code job} is the job's full name. */
  public static String write(String text, String job) {
    String namespace = FullName.namespace(job);
    if (namespace.equals(FullName.DEFAULT)) {
      return text;
    }
    String unmarked = text.startsWith("\ufeff") ? text.substring(1) : text;
    Optional<YamlNode> root = new YamlReader(new Problems()).read(unmarked);
    return root.orElse(null) instanceof YamlNode.Mapping map
            && map.entries().stream()
                .noneMatch(e -> e.key().text().equals(JobKeys.NAMESPACE.name()))
        ? write(unmarked, map.place(), namespace)
        : text;
  }

  private static String write(String text, Problem.Place place, String namespace) {
    int at = offset(text, place);
    if (text.startsWith("{", at)) {
      return text.substring(0, at + 1)
          + "\"namespace\": \"%s\", ".formatted(namespace)
          + text.substring(at + 1);
    }
    String indent = " ".repeat(place.column() - 1);
    return text.substring(0, at)
        + "namespace: \"%s\"\n".formatted(namespace)
        + indent
        + text.substring(at);
  }

  private static int offset(String text, Problem.Place place) {
    int at = 0;
    Matcher lineBreak = LINE_BREAK.matcher(text);
    for (int line = 1; line < place.line() && lineBreak.find(); line++) {
      at = lineBreak.end();
    }
    return at + place.column() - 1;
  }
}
