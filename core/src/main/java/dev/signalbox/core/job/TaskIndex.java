package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The index of a {@link TaskGraph}. A loop over a nested job changes its run's graph once for each
 * item, so an index can be derived from the previous one. It does not change after it has been
 * returned.
 */
final class TaskIndex {
  /** After this many changed tasks, copying the changes costs more than a new index. */
  private static final int CHANGES_MAX = 1_000;

  /** The last complete index. The maps below have only what differs from it. */
  private @Nullable TaskIndex base;

  private final Map<String, Integer> places = new LinkedHashMap<>();
  private final Map<Integer, List<Integer>> dependents = new LinkedHashMap<>();
  private final Map<String, List<Integer>> readers = new LinkedHashMap<>();
  private int changes;
  private int teardowns;
  private int withArtifacts;
  private int withSecretOutputs;
  private long bytes;
  private boolean hasUnknownNeeds;

  private TaskIndex() {}

  static TaskIndex of(List<TaskSpec> tasks) {
    TaskIndex index = new TaskIndex();
    index.addNames(tasks, 0);
    for (int place = 0; place < tasks.size(); place++) {
      index.count(tasks.get(place), place, 1);
    }
    return index;
  }

  /** Empty unless {@code after} only replaces and appends a few tasks. */
  Optional<TaskIndex> updated(TaskGraph before, TaskGraph after) {
    List<Integer> changed = after.differencesFrom(before);
    List<Integer> replaced = changed.stream().filter(place -> place < before.size()).toList();
    if (hasUnknownNeeds
        || after.size() < before.size()
        || changes + changed.size() > CHANGES_MAX
        || replaced.stream()
            .anyMatch(place -> !before.get(place).name().equals(after.get(place).name()))) {
      return Optional.empty();
    }
    TaskIndex next = new TaskIndex();
    next.base = base == null ? this : base;
    if (base != null) {
      next.places.putAll(places);
      next.dependents.putAll(dependents);
      next.readers.putAll(readers);
    }
    next.changes = changes + changed.size();
    next.teardowns = teardowns;
    next.withArtifacts = withArtifacts;
    next.withSecretOutputs = withSecretOutputs;
    next.bytes = bytes;
    next.addNames(after, before.size());
    replaced.forEach(place -> next.count(before.get(place), place, -1));
    changed.forEach(place -> next.count(after.get(place), place, 1));
    return Optional.of(next);
  }

  private void addNames(List<TaskSpec> tasks, int from) {
    for (int place = from; place < tasks.size(); place++) {
      if (place(tasks.get(place).name()) < 0) {
        places.put(tasks.get(place).name(), place);
      }
    }
  }

  /** Adds the task with a {@code sign} of 1, and removes it with -1. */
  private void count(TaskSpec task, int place, int sign) {
    for (String need : task.needs()) {
      int needed = place(need);
      hasUnknownNeeds |= needed < 0;
      dependents.put(needed, changed(dependents(needed), place, sign));
    }
    for (String source : task.get(TaskOption.READS)) {
      readers.put(task.sibling(source), changed(readers(task.sibling(source)), place, sign));
    }
    teardowns += task.get(TaskOption.TEARS_DOWN).isEmpty() ? 0 : sign;
    withArtifacts += TaskGraph.hasArtifacts(task) ? sign : 0;
    withSecretOutputs += task.get(TaskOption.SECRET_OUTPUTS).isEmpty() ? 0 : sign;
    bytes += sign * bytesOf(task);
  }

  /** A derived index copies the list, which earlier indexes share. */
  private List<Integer> changed(List<Integer> sorted, int place, int sign) {
    List<Integer> own = base == null && !sorted.isEmpty() ? sorted : new ArrayList<>(sorted);
    int at = Collections.binarySearch(own, place);
    if (sign < 0) {
      own.remove(/* index */ at);
    } else {
      own.add(at < 0 ? -at - 1 : at, place);
    }
    return own;
  }

  private static long bytesOf(TaskSpec task) {
    long bytes =
        Bounds.TASK_BYTES
            + (task.action() instanceof Action.NestedJob job ? job.assets().bytes() : 0L);
    for (Collection<String> texts :
        List.of(
            task.action().code(),
            ActionCodec.storedTexts(task.action()),
            task.env().values(),
            task.needs())) {
      for (String text : texts) {
        bytes += text.length();
      }
    }
    return bytes;
  }

  int place(String name) {
    Integer place = places.get(name);
    return place != null ? place : base == null ? -1 : base.place(name);
  }

  List<Integer> dependents(int place) {
    return dependents.getOrDefault(place, base == null ? List.of() : base.dependents(place));
  }

  List<Integer> readers(String name) {
    return readers.getOrDefault(name, base == null ? List.of() : base.readers(name));
  }

  boolean hasSecretOutputs() {
    return withSecretOutputs > 0;
  }

  boolean hasTeardowns() {
    return teardowns > 0;
  }

  boolean hasArtifacts() {
    return withArtifacts > 0;
  }

  long bytes() {
    return bytes;
  }
}
