package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The datasets that a task reads and produces, sorted. Names default to the job's namespace. */
public record DatasetUse(List<String> reads, List<String> produces) {
  public static final DatasetUse NONE = new DatasetUse(List.of(), List.of());

  /** The maximum length of each list. */
  public static final int NAMES_MAX = 5_000;

  public DatasetUse {
    reads = List.copyOf(new TreeSet<>(reads));
    produces = List.copyOf(new TreeSet<>(produces));
  }

  /** The datasets that the task declares, plus the tables in its SQL. */
  public static DatasetUse of(TaskSpec task) {
    return task.get(TaskOption.DATASETS).and(task.get(TaskOption.TABLES));
  }

  /** The dataset that a wait-for task waits for, as it is written. */
  public static Optional<String> awaitedBy(TaskSpec task) {
    return task.action() instanceof Action.DatasetWait wait
        ? Optional.of(wait.dataset())
        : Optional.empty();
  }

  public boolean isNone() {
    return reads.isEmpty() && produces.isEmpty();
  }

  public DatasetUse and(DatasetUse other) {
    return other.isNone()
        ? this
        : new DatasetUse(
            Stream.concat(reads.stream(), other.reads.stream()).toList(),
            Stream.concat(produces.stream(), other.produces.stream()).toList());
  }

  public void write(ByteWriter out) {
    out.strings(reads, reads.size()).strings(produces, produces.size());
  }

  public static DatasetUse read(ByteReader in) {
    return new DatasetUse(in.strings(), in.strings());
  }
}
