package dev.signalbox.server.raft.search;

import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunState;
import java.util.EnumSet;
import java.util.Set;

/**
 * Selects the runs that meet all of these conditions.
 *
 * @param states empty for any
 * @param causes what started the run; empty for any
 * @param queue the queue's full name; empty for any
 * @param backfill the backfill's number; 0 for any
 * @param startedBy empty for any
 * @param ended any range but {@link TimeRange#ALL} excludes live runs
 * @param late whether to select only live runs that are late
 */
public record RunFilter(
    NameFilter names,
    Set<RunState> states,
    Set<Cause> causes,
    String queue,
    long backfill,
    String startedBy,
    TimeRange created,
    TimeRange ended,
    boolean late) {
  public static final Set<Cause> WITHOUT_SESSIONS =
      Set.copyOf(EnumSet.complementOf(EnumSet.of(Cause.SESSION)));

  /** The kinds of runs that lists and statistics show by default. */
  public static final Set<Cause> LISTED =
      Set.copyOf(EnumSet.complementOf(EnumSet.of(Cause.SESSION, Cause.EMPTY_POLL)));

  public static final RunFilter ALL = of(NameFilter.ANY, Set.of(), TimeRange.ALL);

  public RunFilter {
    states = Set.copyOf(states);
    causes = Set.copyOf(causes);
  }

  public static RunFilter of(NameFilter names, Set<Cause> causes, TimeRange ended) {
    return new RunFilter(names, Set.of(), causes, "", 0, "", TimeRange.ALL, ended, false);
  }

  /** Selects the runs of one job, excluding interactive sessions. */
  public static RunFilter ofJob(String name) {
    return of(new NameFilter(null, name, ""), WITHOUT_SESSIONS, TimeRange.ALL);
  }

  /** The same filter without the runs that ended before the time. For finished runs only. */
  public RunFilter notEndedBefore(long ms) {
    return new RunFilter(
        names, states, causes, queue, backfill, startedBy, created, ended.notBefore(ms), late);
  }

  /** The same filter for another job of the same namespace. */
  public RunFilter withName(String job) {
    NameFilter other = new NameFilter(names.namespaces(), job, names.search());
    return new RunFilter(other, states, causes, queue, backfill, startedBy, created, ended, late);
  }

  public boolean matches(RunRow run) {
    return names.matchesName(run.name())
        && matches(run.traits())
        && created.contains(run.createdMs())
        && (run.traits().state().terminal()
            ? ended.contains(run.endedMs())
            : ended.equals(TimeRange.ALL))
        && (!late || run.late());
  }

  /** Checks every condition except those on the run's name and times. */
  public boolean matches(RunTraits traits) {
    return (states.isEmpty() || states.contains(traits.state()))
        && (causes.isEmpty() || causes.contains(traits.cause()))
        && names.matchesNamespace(traits.namespace())
        && (queue.isEmpty() || queue.equals(traits.queue()))
        && (backfill == 0 || backfill == traits.backfill())
        && (startedBy.isEmpty() || startedBy.equals(traits.startedBy()))
        && !(late && traits.state().terminal());
  }

  boolean mayMatchLive() {
    return ended.equals(TimeRange.ALL)
        && (states.isEmpty() || states.stream().anyMatch(state -> !state.terminal()));
  }

  boolean mayMatchFinished() {
    return !late && (states.isEmpty() || states.stream().anyMatch(RunState::terminal));
  }
}
