package dev.signalbox.jobfile.tasks;

import static dev.signalbox.jobfile.tasks.TaskRewrites.entries;
import static dev.signalbox.jobfile.tasks.TaskRewrites.entry;
import static dev.signalbox.jobfile.tasks.TaskRewrites.find;

import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.Replication;
import dev.signalbox.jobfile.keys.ReplicateKeys;
import dev.signalbox.jobfile.keys.TaskKeys;
import dev.signalbox.jobfile.yaml.Problem.Place;
import dev.signalbox.jobfile.yaml.YamlNode.Entry;
import dev.signalbox.jobfile.yaml.YamlNode.Mapping;
import dev.signalbox.jobfile.yaml.YamlNode.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rewrites a task that replicates several tables as two: {@code NAME-tables} lists them, and {@code
 * NAME} is a loop over that list. So each table has its own attempts, log and retry.
 */
final class TableLoops {
  /** The default number of tables at a time, which spares the source. */
  private static final int AT_MOST = 4;

  private static final Set<String> OF_LIST = Set.of("needs", "when", "if");
  private static final Set<String> OF_LOOP =
      Set.of(
          "at-most",
          "fail-fast",
          "checks",
          "produces",
          "description",
          "descriptions",
          "renamed-from");

  private TableLoops() {}

  static List<Entry> split(Entry task) {
    List<Entry> keys = entries(task.value());
    Entry action = find(keys, TaskKeys.REPLICATE.name()).orElseThrow();
    List<Entry> settings = new ArrayList<>(entries(action.value()));
    boolean isList =
        find(settings, ReplicateKeys.LIST_ONLY.name())
            .filter(only -> !only.value().text().equalsIgnoreCase("false"))
            .isPresent();
    if (isList
        || find(settings, ReplicateKeys.TABLES.name()).isEmpty()
        || find(settings, ReplicateKeys.ONE.name()).isPresent()
        || find(keys, TaskKeys.FOR_EACH.name()).isPresent()) {
      return List.of(task);
    }
    settings.removeIf(each -> each.key().text().equals(ReplicateKeys.LIST_ONLY.name()));
    Place at = task.value().place();
    Scalar name =
        new Scalar(task.key().place(), task.key().text() + TaskRewrites.TABLES_SUFFIX, false);
    List<Entry> list =
        with(keys, action, settings, text(ReplicateKeys.LIST_ONLY.name(), "true", at));
    list.removeIf(each -> OF_LOOP.contains(each.key().text()));
    settings.removeIf(
        each ->
            List.of(ReplicateKeys.TABLES.name(), ReplicateKeys.EXCLUDE.name())
                .contains(each.key().text()));
    List<Entry> loop =
        with(keys, action, settings, text(ReplicateKeys.ONE.name(), FanOut.ITEM, at));
    loop.removeIf(each -> OF_LIST.contains(each.key().text()));
    loop.add(entry(TaskKeys.NEEDS.name(), name));
    String tables = "${tasks." + name.text() + "." + Replication.TABLES_OUTPUT + "}";
    loop.add(text(TaskKeys.FOR_EACH.name(), tables, at));
    if (find(keys, TaskKeys.AT_MOST.name()).isEmpty()) {
      loop.add(text(TaskKeys.AT_MOST.name(), Integer.toString(AT_MOST), at));
    }
    return List.of(
        new Entry(name, new Mapping(at, list)), new Entry(task.key(), new Mapping(at, loop)));
  }

  private static Entry text(String key, String value, Place at) {
    return entry(key, new Scalar(at, value, true));
  }

  /** The task's keys, with these settings and one more in its action. */
  private static List<Entry> with(
      List<Entry> keys, Entry action, List<Entry> settings, Entry more) {
    List<Entry> all = new ArrayList<>(keys);
    Mapping map =
        new Mapping(
            action.value().place(), Stream.concat(settings.stream(), Stream.of(more)).toList());
    all.set(keys.indexOf(action), new Entry(action.key(), map));
    return all;
  }
}
