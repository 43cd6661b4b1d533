package dev.signalbox.server.store.history;

import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The in-memory index of the segment being written. New runs are scanned until there are enough for
 * another {@link RunIndex}. Not thread-safe: the writer's lock guards it.
 */
final class OpenIndex {
  private static final int CHUNK_RUNS = 1_024;

  private final List<RunIndex> chunks = new ArrayList<>();
  private final List<RunRow> loose = new ArrayList<>();

  void add(RunRow row) {
    loose.add(row);
    if (loose.size() >= CHUNK_RUNS) {
      chunks.add(RunIndex.of(loose));
      loose.clear();
    }
  }

  void remove(long[] ids) {
    Set<Long> removed = Arrays.stream(ids).boxed().collect(Collectors.toSet());
    loose.removeIf(row -> removed.contains(row.id()));
    List<RunIndex> affected =
        chunks.stream().filter(chunk -> Arrays.stream(ids).anyMatch(chunk::contains)).toList();
    chunks.removeAll(affected);
    affected.stream()
        .flatMap(chunk -> chunk.rows().stream())
        .filter(row -> !removed.contains(row.id()))
        .forEach(this::add);
  }

  /** The current content, newest first. Later changes do not affect it. */
  List<RunSet> parts() {
    List<RunSet> parts = new ArrayList<>(List.of(RunSet.of(List.copyOf(loose))));
    parts.addAll(chunks.reversed());
    return parts;
  }
}
