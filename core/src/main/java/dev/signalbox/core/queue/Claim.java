package dev.signalbox.core.queue;

import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StateKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The slots of a concurrency limit, such as a pool, that a task occupies while it runs.
 *
 * @param slots the size of the limit; 0 for a pool, whose size is a setting
 */
public record Claim(Kind kind, String name, int weight, int slots) implements Comparable<Claim> {
  public enum Kind {
    POOL,
    /** The limit on parallel tasks in a run or nested job. */
    JOB,
    /** Exclusive access to the values that a task stores between runs. */
    STATE
  }

  /** Compares only which limit is used, ignoring the amounts. */
  static final Comparator<Claim> BY_LIMIT =
      Comparator.comparing(Claim::kind).thenComparing(Claim::name);

  private static final Comparator<Claim> ORDER =
      BY_LIMIT.thenComparingInt(Claim::weight).thenComparingInt(Claim::slots);

  public static Claim onPool(String name, int weight) {
    return new Claim(Kind.POOL, name, weight, 0);
  }

  public static Claim onState(StateKey key) {
    return new Claim(Kind.STATE, key.job() + " " + key.task(), 1, 1);
  }

  /** The concurrency limits that apply to a task that takes a worker slot. */
  static List<Claim> of(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.options().isEmpty() && spec.parent().isEmpty()) {
      return List.of();
    }
    List<Claim> claims = new ArrayList<>();
    PoolUse pool = spec.get(TaskOption.POOL);
    if (!pool.isNone()) {
      claims.add(onPool(pool.name(), pool.weight()));
    }
    if (!spec.get(TaskOption.STATE).isEmpty()) {
      claims.add(onState(StateKey.of(run, task)));
    }
    // Add the limits on parallel tasks of the run and of each enclosing nested job. Skip them for a
    // queued run: it cannot have reached them, and a limit specific to one run would put each
    // queued run in a ready queue of its own.
    for (int at = task;
        at >= 0 && run.state() != RunState.QUEUED;
        at = run.spec().indexOf(run.taskSpec(at).parent())) {
      int atMost = run.taskSpec(at).get(TaskOption.JOB_AT_MOST);
      if (atMost > 0) {
        claims.add(new Claim(Kind.JOB, run.id() + " " + run.taskSpec(at).parent(), 1, atMost));
      }
    }
    return claims;
  }

  @Override
  public int compareTo(Claim other) {
    return ORDER.compare(this, other);
  }
}
