package dev.signalbox.core.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Combines the outputs of a loop's items. */
final class LoopOutputs {
  private LoopOutputs() {}

  /** One output of each item, or null for an item without it. Empty if no item has it. */
  static Optional<TypedValue> array(List<Values> items, String output) {
    List<Optional<TypedValue>> values = items.stream().map(item -> item.find(output)).toList();
    if (!values.isEmpty() && values.stream().allMatch(Optional::isEmpty)) {
      return Optional.empty();
    }
    // If any value is a string, treat all as strings, so that 01234 and 10115 get the same type.
    boolean texts =
        values.stream()
            .flatMap(Optional::stream)
            .anyMatch(value -> !value.text().isEmpty() && value.json().startsWith("\""));
    return Optional.of(
        new TypedValue(
            values.stream()
                .map(value -> value.map(each -> json(each, texts)).orElse("null"))
                .collect(Collectors.joining(",", "[", "]")),
            ValueType.JSON));
  }

  /** An empty output is how SQL passes on NULL. */
  private static String json(TypedValue value, boolean texts) {
    if (value.type() != ValueType.UNKNOWN && value.type() != ValueType.BOOLEAN) {
      return value.json();
    }
    return texts ? JsonArray.quoted(value.text()) : value.text().isEmpty() ? "null" : value.json();
  }

  /** For each loop of a nested job, an object with the arrays of its outputs. */
  static Values ofNestedJob(Inputs inputs, int task) {
    Run run = inputs.run();
    TaskSpec job = run.taskSpec(task);
    Map<String, String> objects = new TreeMap<>();
    if (!(job.action() instanceof Action.NestedJob nested && nested.begun())) {
      return Values.of(objects);
    }
    TaskGroups groups = new TaskGroups(run.spec());
    Map<String, List<Values>> loops = new TreeMap<>();
    for (int index = 0; index < run.tasks().size(); index++) {
      TaskSpec item = run.taskSpec(index);
      String loop =
          item.parent().equals(job.name()) && groups.isItem(item)
              ? groups.lineage(item).get(1)
              : "";
      if (loop.length() > job.name().length()) {
        loops
            .computeIfAbsent(loop.substring(job.name().length() + 1), _ -> new ArrayList<>())
            .add(inputs.outputs(index));
      }
    }
    loops.forEach(
        (loop, items) ->
            objects.put(
                loop,
                items.stream()
                    .flatMap(item -> item.texts().keySet().stream())
                    .distinct()
                    .map(
                        name ->
                            JsonArray.quoted(name) + ":" + array(items, name).orElseThrow().text())
                    .collect(Collectors.joining(",", "{", "}"))));
    return Values.of(objects);
  }
}
