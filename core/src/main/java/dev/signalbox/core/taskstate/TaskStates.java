package dev.signalbox.core.taskstate;

import dev.signalbox.core.budget.HeapSize;
import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunSize;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.value.Values;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The values that tasks keep between runs. Any thread may read them. */
public final class TaskStates {

  private static final long ENTRY_BYTES = 150;

  /** One task's values; none deletes the entry. The author is the last run or user to write. */
  public record Stored(StateKey key, Values values, String author, long timeMs) {
    /** The run that last changed the values; empty if a user did. */
    public Optional<RunId> run() {
      return RunId.parse(author).stream().mapToObj(RunId::new).findFirst();
    }

    Stored withKey(StateKey other) {
      return new Stored(other, values, author, timeMs);
    }

    public void write(ByteWriter out) {
      out.string(key.job()).string(key.task()).map(values.encoded()).string(author).zigzag(timeMs);
    }

    public Stored deleted() {
      return new Stored(key, Values.NONE, author, timeMs);
    }

    /** The estimated heap size. */
    public long bytes() {
      return values.isEmpty()
          ? 0
          : ENTRY_BYTES
              + HeapSize.of(List.of(key.job(), key.task(), author))
              + HeapSize.of(values.encoded());
    }

    private long chars() {
      return values.isEmpty()
          ? 0
          : RunSize.texts(values.encoded()) + key.job().length() + key.task().length();
    }
  }

  private volatile SortedTree<Stored> all = SortedTree.empty(Comparator.comparing(Stored::key));
  private final StateBudget budget;
  private long chars;

  public TaskStates(StateBudget budget) {
    this.budget = budget;
  }

  /** Ordered by job and task. Later changes leave the result alone. */
  public Collection<Stored> all() {
    return all.asCollection();
  }

  private Stream<Stored> from(String job) {
    return all.from(each -> each.key().job().compareTo(job) < 0);
  }

  /** The stored values of the job's tasks, ordered by task name. */
  public List<Stored> ofJob(String job) {
    return from(job).takeWhile(each -> each.key().job().equals(job)).toList();
  }

  public boolean hasJob(String job) {
    return from(job).limit(1).anyMatch(each -> each.key().job().equals(job));
  }

  public Values values(StateKey key) {
    return find(key).map(Stored::values).orElse(Values.NONE);
  }

  public Optional<Stored> find(StateKey key) {
    return Optional.ofNullable(all.search(key, (wanted, each) -> wanted.compareTo(each.key())));
  }

  /** The stored values of a run's task, which may still be under a former name of the task. */
  public Optional<Stored> find(Run run, int task) {
    return StateKey.withFormer(run, task).stream().flatMap(key -> find(key).stream()).findFirst();
  }

  List<Stored> withPrefix(String prefix) {
    return from(prefix).takeWhile(each -> each.key().job().startsWith(prefix)).toList();
  }

  /** The error message if storing these values would exceed a limit. */
  Optional<String> problem(Stored next, LimitRules limits) {
    if (next.values().texts().entrySet().stream()
            .mapToLong(each -> each.getKey().length() + (long) Bounds.bytes(each.getValue()))
            .sum()
        > Outcome.SMALL_VALUES_BYTES_MAX) {
      return Optional.of(
          ErrorCode.TASK_STATE_FULL.message(
              "the task's state exceeds 16 KiB; store large data in a table"));
    }
    return limits.taskStateProblem(charsWith(next));
  }

  private long charsWith(Stored next) {
    return chars + next.chars() - find(next.key()).map(Stored::chars).orElse(0L);
  }

  long addedBytes(Stored next) {
    return next.bytes() - find(next.key()).map(Stored::bytes).orElse(0L);
  }

  public void put(Stored next) {
    chars = charsWith(next);
    long addedBytes = addedBytes(next);
    int before = all.size();
    all = next.values().isEmpty() ? all.without(next) : all.with(next);
    budget.charge(next.key().job(), StateKind.TASK_STATE, addedBytes, all.size() - before);
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      put(
          new Stored(
              new StateKey(in.string(), in.string()),
              Values.of(in.map()),
              in.string(),
              in.zigzag()));
    }
  }
}
