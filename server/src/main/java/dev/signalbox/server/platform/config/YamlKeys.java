package dev.signalbox.server.platform.config;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.jobfile.yaml.Problem.Place;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlDocument;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import dev.signalbox.server.platform.config.Settings.Given;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A YAML file as flat keys ({@code worker.slots}), each with its position. */
record YamlKeys(String file, Map<String, Given> keys, List<ConfigProblem> problems) {
  /** Returns the keys of the text, and adds its errors to {@code problems}. */
  static List<Given> read(String file, String text, List<ConfigProblem> problems) {
    YamlKeys reader = new YamlKeys(file, new LinkedHashMap<>(), problems);
    List<YamlDocument> documents = YamlDocument.split(text);
    if (documents.size() > 1) {
      Place second = new Place(documents.get(1).linesBefore() + 1, 1);
      reader.problem(second, "the file has a second YAML document; merge it into the first");
    }
    Problems syntax = new Problems();
    new YamlReader(syntax).read(documents.getFirst().text()).ifPresent(reader::root);
    // JOB_MISSING_KEY reports an empty file, which is a valid configuration.
    syntax.all().stream()
        .filter(each -> !each.code().equals(ErrorCode.JOB_MISSING_KEY))
        .forEach(each -> reader.problem(each.place(), "invalid YAML: " + each.message()));
    return List.copyOf(reader.keys.values());
  }

  private void root(YamlNode root) {
    if (root instanceof YamlNode.Mapping mapping) {
      mapping.entries().forEach(entry -> entry("", entry));
    } else if (!(root instanceof YamlNode.Scalar scalar && scalar.isNull())) {
      problem(root.place(), "the file must be a map of keys and values");
    }
  }

  private void entry(String prefix, YamlNode.Entry entry) {
    String key = prefix + entry.key().text();
    if (entry.value() instanceof YamlNode.Mapping mapping) {
      mapping.entries().forEach(inner -> entry(key + ".", inner));
      return;
    }
    boolean list = entry.value() instanceof YamlNode.Sequence;
    List<String> values = new ArrayList<>();
    for (YamlNode item :
        entry.value() instanceof YamlNode.Sequence s ? s.items() : List.of(entry.value())) {
      if (!(item instanceof YamlNode.Scalar scalar)) {
        problem(item.place(), key + " takes a list of plain values");
      } else if (list || !scalar.isNull()) {
        values.add(scalar.text());
      }
    }
    Given first = keys.putIfAbsent(key, new Given(key, values, list, where(entry.key().place())));
    if (first != null) {
      problem(entry.key().place(), key + " is set twice, first at " + first.where());
    }
  }

  private void problem(Place at, String message) {
    problems.add(new ConfigProblem(where(at), ErrorCode.CONFIG_INVALID_FILE.message(message)));
  }

  private String where(Place at) {
    return file + ":" + at.line() + ":" + at.column();
  }
}
