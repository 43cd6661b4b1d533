package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A job's pending dataset updates, and the runs that updates have triggered. Immutable.
 *
 * <p>An entry that cannot start its run is not rechecked until something changes near its window.
 * So the cost of an update does not depend on how many windows are pending.
 *
 * @param name the job's name
 * @param key a job with keys has an inbox for each. That of the empty key has its alerts
 * @param due whether the trigger may be able to start a run
 * @param notice why an update was last ignored or dropped; may be empty
 * @param alerted the latest failed runs that blocked this job and already caused an alert. A
 *     negative number stands for a gap
 * @param wakeMs when to check the job's waits again, even if nothing changes; 0 for never
 */
public record Inbox(
    String name,
    String key,
    Entries entries,
    TriggeredRuns runs,
    boolean due,
    String notice,
    List<Long> alerted,
    long wakeMs)
    implements DatasetRecord {
  /**
   * The maximum number of pending entries per job, enough for the updates of two maximum-size
   * backfills. Above this, the oldest entry is dropped with an alert.
   */
  public static final int PENDING_MAX = 2 * BackfillOrder.TICKS_MAX;

  private static final int ALERTED_MAX = 100;

  /** Ordinals are part of the disk format. */
  public enum Status {
    /**
     * The inputs of the entry's run need to be checked. An entry without a time window is never
     * marked as waiting: it keeps this status unless a user forces its run to start.
     */
    OPEN,
    /** A user has allowed the entry's run to start even if its inputs are not ready. */
    RELEASED,
    /** The entry waits for missing data. */
    INCOMPLETE,
    /** The entry waits for another run. */
    HELD
  }

  /**
   * The pending updates of one dataset and window.
   *
   * @param order the arrival sequence number
   * @param heldWindow the window of the entry's run, while it is {@link Status#HELD}
   */
  public record Entry(long order, Pending pending, Status status, @Nullable DataWindow heldWindow) {
    public Entry in(Status next) {
      return new Entry(order, pending, next, null);
    }

    public @Nullable DataWindow window() {
      return pending.window();
    }

    public boolean isSetAside() {
      return status == Status.INCOMPLETE || status == Status.HELD;
    }
  }

  /**
   * A job's pending updates: all of them, those to check ({@code open}), those that wait ({@code
   * aside}), and those of them that wait for another run ({@code held}). Entries without a time
   * window are only in {@code all}.
   */
  public record Entries(
      WindowIndex<Entry> all,
      SortedTree<Entry> open,
      WindowIndex<Entry> aside,
      WindowIndex<Entry> held,
      long nextOrder) {
    private static final Comparator<Entry> ARRIVAL = Comparator.comparingLong(Entry::order);
    private static final WindowIndex<Entry> BY_WINDOW =
        WindowIndex.empty(Entry::window, Comparator.comparing(entry -> entry.pending().dataset()));
    public static final Entries NONE =
        new Entries(
            BY_WINDOW,
            SortedTree.empty(ARRIVAL),
            BY_WINDOW,
            WindowIndex.empty(Entry::heldWindow, ARRIVAL),
            0);

    Entries without(Entry entry) {
      return all.items()
          .find(entry)
          .map(
              old ->
                  new Entries(
                      all.without(old),
                      open.without(old),
                      aside.without(old),
                      held.without(old),
                      nextOrder))
          .orElse(this);
    }

    /** Adds the entry, or replaces the one for the same dataset and window. */
    Entries with(Entry entry) {
      Entry old = all.items().find(entry).orElse(entry);
      return new Entries(
          all.with(entry),
          entry.window() == null || entry.isSetAside() ? open.without(old) : open.with(entry),
          entry.isSetAside() ? aside.with(entry) : aside.without(old),
          entry.status() == Status.HELD ? held.without(old).with(entry) : held.without(old),
          Math.max(nextOrder, entry.order() + 1));
    }

    public Entries add(Pending next) {
      var added = new Entry(nextOrder, next, Status.OPEN, null);
      return with(
          all.items()
              .find(added)
              .map(old -> new Entry(old.order(), old.pending().merge(next), Status.OPEN, null))
              .orElse(added));
    }
  }

  public Inbox {
    alerted =
        List.copyOf(alerted.subList(Math.max(0, alerted.size() - ALERTED_MAX), alerted.size()));
  }

  static Inbox empty(String job, String key) {
    return new Inbox(job, key, Entries.NONE, TriggeredRuns.NONE, false, "", List.of(), 0);
  }

  /** Sorts by job, and then by key. */
  public String id() {
    return id(name, key);
  }

  static String id(String job, String key) {
    return key.isEmpty() ? job : job + " " + key;
  }

  boolean isEmpty() {
    return size() == 0
        && runs.equals(TriggeredRuns.NONE)
        && notice.isEmpty()
        && alerted.isEmpty()
        && wakeMs == 0;
  }

  /** The number of entries. Each has the updates of one dataset and window. */
  public int size() {
    return entries.all().items().size();
  }

  public long updateCount() {
    return entries.all().items().stream().mapToLong(entry -> entry.pending().count()).sum();
  }

  /** Whether an update for this window may complete the inputs of a pending run. */
  public boolean awaits(DataWindow window) {
    return withoutWindow().findAny().isPresent() || overlapping(window).findAny().isPresent();
  }

  public List<Entry> byArrival() {
    return entries.all().items().stream().sorted(Entries.ARRIVAL).toList();
  }

  public Stream<Entry> withoutWindow() {
    return entries.all().withoutWindow();
  }

  /** The entries with a window that are not known to be blocked, in arrival order. */
  public Stream<Entry> open() {
    return entries.open().stream();
  }

  /** The scheduled times that wait here. */
  public Stream<Entry> scheduled() {
    return entries.all().withWindow().filter(entry -> entry.pending().isScheduled());
  }

  public Stream<Entry> overlapping(DataWindow window) {
    return entries.all().overlapping(window);
  }

  /** The entries that a run for this window would consume, in arrival order. */
  public List<Entry> consumedBy(@Nullable DataWindow window, Predicate<Pending> consumes) {
    return Stream.concat(withoutWindow(), Stream.ofNullable(window).flatMap(this::overlapping))
        .filter(entry -> consumes.test(entry.pending()))
        .sorted(Entries.ARRIVAL)
        .toList();
  }

  Inbox named(String job) {
    return new Inbox(job, key, entries, runs, due, notice, alerted, wakeMs);
  }

  public Inbox withDue(boolean now) {
    boolean any = now && (entries.open().size() > 0 || withoutWindow().findAny().isPresent());
    return new Inbox(name, key, entries, runs, any, notice, alerted, wakeMs);
  }

  public Inbox withNotice(String text) {
    return new Inbox(name, key, entries, runs, due, text, alerted, wakeMs);
  }

  public Inbox withWake(long timeMs) {
    return new Inbox(name, key, entries, runs, due, notice, alerted, timeMs);
  }

  /** Sets the time of the next check, unless an earlier one is set. */
  public Inbox wakingBy(long timeMs) {
    return (timeMs == Long.MAX_VALUE || (wakeMs > 0 && wakeMs <= timeMs)) ? this : withWake(timeMs);
  }

  public Inbox withAlerted(long run) {
    return new Inbox(
        name,
        key,
        entries,
        runs,
        due,
        notice,
        Stream.concat(alerted.stream(), Stream.of(run)).toList(),
        wakeMs);
  }

  public Inbox with(TriggeredRuns others) {
    return new Inbox(name, key, entries, others, due, notice, alerted, wakeMs).withDue(true);
  }

  public Inbox with(Entries others) {
    return new Inbox(name, key, others, runs, due, notice, alerted, wakeMs).withDue(true);
  }

  public Inbox without(List<Entry> removed) {
    Entries rest = entries;
    for (Entry entry : removed) {
      rest = rest.without(entry);
    }
    return with(rest);
  }

  public Inbox changed(Stream<Entry> changed) {
    Entries all = entries;
    for (Entry entry : changed.toList()) {
      all = all.with(entry);
    }
    return with(all);
  }

  /** Returns a copy in which these entries are due for another readiness check. */
  public Inbox reopened(Stream<Entry> affected) {
    return changed(affected.filter(Entry::isSetAside).map(entry -> entry.in(Status.OPEN)));
  }

  /** Returns a copy without the datasets and windows that the changed job no longer uses. */
  Inbox fittedTo(Schedule schedule) {
    JobDatasets keys = schedule.datasets();
    List<String> datasets = keys.trigger().datasets();
    Entries fitted = Entries.NONE;
    for (Entry entry : byArrival()) {
      if (entry.pending().isScheduled() && !schedule.isNone()) {
        fitted = fitted.with(entry.isSetAside() ? entry.in(Status.OPEN) : entry);
      } else if (datasets.contains(entry.pending().dataset())) {
        fitted =
            keys.byWindow()
                ? fitted.with(entry.isSetAside() ? entry.in(Status.OPEN) : entry)
                : fitted.add(entry.pending().withoutWindow());
      }
    }
    return with(fitted);
  }
}
