package dev.signalbox.ml.feature;

import dev.signalbox.rows.output.Value;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts the categorical values that did not occur in training. */
final class UnseenValues {
  private final Map<String, Long> counts = new TreeMap<>();
  private final Map<String, Value> examples = new TreeMap<>();

  void add(String column, Value value) {
    counts.merge(column, 1L, Long::sum);
    examples.putIfAbsent(column, value);
  }

  List<String> notices() {
    return examples.entrySet().stream()
        .map(
            example ->
                String.format(
                    Locale.ROOT,
                    "Column \"%s\" has %,d values that training did not see, such as %s. They count as no category.",
                    example.getKey(),
                    counts.get(example.getKey()),
                    Cells.quote(example.getValue())))
        .toList();
  }
}
