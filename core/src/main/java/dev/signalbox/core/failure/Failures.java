package dev.signalbox.core.failure;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.retry.Repair;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The unresolved failures, indexed by the runs that can resolve them. Immutable. */
public final class Failures {
  /** Beyond this, the oldest is left to the run history. */
  public static final int COUNT_MAX = 20_000;

  public static final Failures NONE =
      new Failures(
          SortedTree.empty(Comparator.comparingLong(Failure::run)),
          SortedTree.empty(Slot.ORDER),
          ByName.empty(),
          0);

  private static final long FAILURE_BYTES = 800;

  private enum Index {
    ALL,
    PASSED,
    INPUTS,
    TICK,
    BOUNDS,
    START
  }

  private record Slot(String job, Index index, long key, long value, long run) {
    static final Comparator<Slot> ORDER =
        Comparator.comparing(Slot::job)
            .thenComparing(Slot::index)
            .thenComparingLong(Slot::key)
            .thenComparingLong(Slot::value)
            .thenComparingLong(Slot::run);
  }

  private final SortedTree<Failure> byRun;
  private final SortedTree<Slot> slots;
  private final ByName<Long> counts;
  private final long forgottenRun;

  private Failures(
      SortedTree<Failure> byRun, SortedTree<Slot> slots, ByName<Long> counts, long forgottenRun) {
    this.byRun = byRun;
    this.slots = slots;
    this.counts = counts;
    this.forgottenRun = forgottenRun;
  }

  /** Oldest first. */
  public Collection<Failure> all() {
    return byRun.asCollection();
  }

  public Optional<Failure> of(long run) {
    return Optional.ofNullable(byRun.search(run, (id, each) -> Long.compare(id, each.run())));
  }

  /** The job's failures, oldest first. */
  public Stream<Failure> of(String job) {
    return find(job, Index.ALL, 0, 0, 0);
  }

  /** The job's failures with the status {@code PASSED}. */
  public Stream<Failure> passed(String job) {
    return find(job, Index.PASSED, 0, 0, 0);
  }

  public long count(String job) {
    return counts.getOrDefault(job, 0L);
  }

  /** The newest run that the limit has displaced. Older runs may be unresolved without a record. */
  public long forgottenRun() {
    return forgottenRun;
  }

  public long bytes() {
    return FAILURE_BYTES * byRun.size();
  }

  /** The job's failures whose work this run does. */
  public List<Failure> redoneBy(String job, Work run) {
    Work.Purpose now = run.purpose();
    DataWindow window = now.window();
    List<Stream<Failure>> found = new ArrayList<>();
    found.add(
        Stream.concat(Stream.ofNullable(run.retried()), run.family().stream())
            .map(RunId::value)
            .flatMap(id -> of(id).stream()));
    found.add(now.kind() == Work.Kind.SYNC ? of(job) : Stream.empty());
    found.add(find(job, Index.INPUTS, now.key(), now.inputs(), now.inputs()));
    found.add(find(job, Index.TICK, now.key(), now.tickMs(), now.tickMs()));
    found.add(find(job, Index.BOUNDS, now.key(), now.bounds(), now.bounds()));
    if (window != null) {
      long slackMs = 2 * window.unitMs();
      found.add(
          find(
              job,
              Index.START,
              now.key(),
              window.tick().fromMs() - slackMs,
              window.tick().toMs() + slackMs));
    }
    return found.stream()
        .flatMap(each -> each)
        .filter(each -> each.job().equals(job) && Repair.redoes(run, each.work()))
        .distinct()
        .sorted(Comparator.comparingLong(Failure::run))
        .toList();
  }

  private Stream<Failure> find(String job, Index index, long key, long from, long to) {
    var first = new Slot(job, index, key, from, 0);
    var last = new Slot(job, index, key, to, Long.MAX_VALUE);
    return slots
        .from(each -> Slot.ORDER.compare(each, first) < 0)
        .takeWhile(each -> Slot.ORDER.compare(each, last) <= 0)
        .map(each -> of(each.run()).orElseThrow());
  }

  private static List<Slot> slotsOf(Failure failure) {
    String job = failure.job();
    long run = failure.run();
    Work.Purpose own = failure.work().purpose();
    DataWindow window = own.window();
    List<Slot> all = new ArrayList<>(List.of(new Slot(job, Index.ALL, 0, 0, run)));
    if (failure.status() == Failure.Status.PASSED) {
      all.add(new Slot(job, Index.PASSED, 0, 0, run));
    }
    if (!own.isNamed()
        || own.kind() == Work.Kind.CATCHING_UP
        || own.kind() == Work.Kind.NEWEST_FILE) {
      all.add(new Slot(job, Index.INPUTS, own.key(), own.inputs(), run));
      return all;
    }
    if (own.tickMs() >= 0) {
      all.add(new Slot(job, Index.TICK, own.key(), own.tickMs(), run));
    }
    if (window != null) {
      all.add(new Slot(job, Index.START, own.key(), window.tick().fromMs(), run));
    } else if (own.bounds() != 0) {
      all.add(new Slot(job, Index.BOUNDS, own.key(), own.bounds(), run));
    }
    return all;
  }

  /** Adds the failure, or replaces that of the same run. */
  public Failures with(Failure failure) {
    Failures others = without(failure.run());
    SortedTree<Slot> next = others.slots;
    for (Slot slot : slotsOf(failure)) {
      next = next.with(slot);
    }
    return new Failures(
        others.byRun.with(failure),
        next,
        ByName.counted(others.counts, failure.job(), 1),
        forgottenRun);
  }

  public Failures without(long run) {
    Failure old = of(run).orElse(null);
    if (old == null) {
      return this;
    }
    SortedTree<Slot> next = slots;
    for (Slot slot : slotsOf(old)) {
      next = next.without(slot);
    }
    return new Failures(
        byRun.without(old), next, ByName.counted(counts, old.job(), -1), forgottenRun);
  }

  public Failures withForgotten(long run) {
    return new Failures(byRun, slots, counts, Math.max(run, forgottenRun));
  }

  public Failures renamed(String from, String to) {
    Failures moved = this;
    for (Failure each : of(from).toList()) {
      moved = moved.with(each.ofJob(to));
    }
    return moved;
  }
}
