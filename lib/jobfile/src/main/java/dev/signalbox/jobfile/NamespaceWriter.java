package dev.signalbox.jobfile;

import dev.signalbox.core.job.FullName;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlEdits;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.util.Optional;

/** Adds the namespace to a job file's text, if only the request specified it. */
public final class NamespaceWriter {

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
        ? YamlEdits.insert(unmarked, map.place(), "namespace", "\"" + namespace + "\"")
        : text;
  }
}
