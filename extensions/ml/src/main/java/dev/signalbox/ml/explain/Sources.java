package dev.signalbox.ml.explain;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The query's columns behind a feature matrix. A categorical column has many matrix columns.
 *
 * @param ofColumn for each matrix column, the index of its source in {@code names}
 */
record Sources(List<String> names, int[] ofColumn) {
  static Sources of(List<String> columnSources) {
    Map<String, Integer> indexes = new LinkedHashMap<>();
    columnSources.forEach(name -> indexes.putIfAbsent(name, indexes.size()));
    return new Sources(
        List.copyOf(indexes.keySet()), columnSources.stream().mapToInt(indexes::get).toArray());
  }

  int size() {
    return names.size();
  }

  int[] columnsOf(int source) {
    return IntStream.range(0, ofColumn.length).filter(i -> ofColumn[i] == source).toArray();
  }
}
