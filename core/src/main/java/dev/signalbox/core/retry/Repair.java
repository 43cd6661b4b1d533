package dev.signalbox.core.retry;

import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Teardowns;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Whether later runs have resolved a run's failure. Only {@link #redoes} decides that, for the list
 * of runs, alerts and datasets.
 *
 * @param repairedBy the first successful run for the same data; null while a resource is unreleased
 * @param supersededBy otherwise, the latest run for the same data that was not cancelled
 * @param unreleased the teardown tasks that have not released the run's resources
 * @param unresolved whether the failure still needs attention
 */
public record Repair(
    @Nullable RunId repairedBy,
    @Nullable RunId supersededBy,
    List<String> unreleased,
    boolean unresolved) {
  public static final Repair NONE = new Repair(null, null, List.of(), false);

  /** Whether the run has failed or left resources unreleased, and so can be repaired. */
  public static boolean appliesTo(Work run) {
    return hasFailed(run) || (run.state().terminal() && !run.effects().unreleased().isEmpty());
  }

  /** {@code later} has the job's later runs, oldest first. It is read only as far as needed. */
  public static Repair of(Work run, Iterator<Work> later) {
    if (!appliesTo(run)) {
      return NONE;
    }
    Map<Teardowns.Resource, List<String>> open = new LinkedHashMap<>(run.effects().unreleased());
    Set<RunId> retries = new TreeSet<>(Set.of(run.id()));
    RunId succeeded = null;
    RunId latest = null;
    while (later.hasNext() && !(open.isEmpty() && (succeeded != null || !hasFailed(run)))) {
      Work next = later.next();
      open.keySet().removeAll(next.effects().released());
      boolean descends =
          next.retried() != null
              && retries.contains(next.retried())
              && keepsTime(next, run)
              && retries.add(next.id());
      if (hasFailed(run) && succeeded == null && redoes(next, run, descends)) {
        succeeded = next.state() == RunState.SUCCEEDED ? next.id() : null;
        latest = next.state() == RunState.CANCELLED ? latest : next.id();
      }
    }
    if (succeeded != null && open.isEmpty()) {
      return new Repair(succeeded, null, List.of(), false);
    }
    boolean abandoned =
        run.state() == RunState.FAILED && latest == null && run.purpose().kind() != Work.Kind.QUERY;
    return new Repair(
        null, latest, Teardowns.names(open), abandoned || (hasFailed(run) && !open.isEmpty()));
  }

  /** Whether the later run does the work of the failed one, and so resolves it by succeeding. */
  public static boolean redoes(Work later, Work failed) {
    return later.id().value() > failed.id().value()
        && redoes(later, failed, failed.id().equals(later.retried()));
  }

  private static boolean redoes(Work later, Work failed, boolean descends) {
    boolean isRetry =
        (descends || later.family().contains(failed.id())) && keepsTime(later, failed);
    return !later.partial() && (isRetry ? !hasOtherState(later, failed) : repeats(later, failed));
  }

  private static boolean keepsTime(Work retry, Work failed) {
    return retry.purpose().key() == failed.purpose().key()
        && (!failed.purpose().isNamed() || retry.purpose().hasTimeOf(failed.purpose()));
  }

  /** The ways in which a run that resolves this failure can have been started. */
  public static Set<Cause> causes(Work run) {
    Set<Cause> causes = EnumSet.complementOf(EnumSet.of(Cause.SESSION));
    // A later scheduled run cannot resolve this failure, because the schedule runs each time only
    // once. Excluding scheduled runs, by far the most numerous, shortens the search.
    if (run.purpose().kind() != Work.Kind.SYNC
        && run.purpose().kind() != Work.Kind.CATCHING_UP
        && (run.cause() == Cause.SCHEDULE
            || (run.purpose().tickMs() < 0 && !run.purpose().isNamed()))) {
      causes.removeAll(List.of(Cause.SCHEDULE, Cause.EMPTY_POLL));
    }
    return causes;
  }

  private static boolean hasFailed(Work run) {
    return run.state() == RunState.FAILED || run.state() == RunState.CANCELLED;
  }

  /**
   * Whether the retry has other parameters and so starts from other stored values, such as another
   * customer's watermark. It then does not process the data that the failed run left unfinished.
   */
  private static boolean hasOtherState(Work retry, Work failed) {
    return retry.purpose().inputs() != failed.purpose().inputs()
        && !retry.effects().started().containsAll(failed.effects().advanced());
  }

  /** Whether a run that is not a retry processes the same data as the failed one. */
  private static boolean repeats(Work later, Work failed) {
    Work.Purpose now = later.purpose();
    Work.Purpose then = failed.purpose();
    // Among other conditions, the later run must start from the old value of each watermark that
    // the failed run advanced. Otherwise it skips the data that the failed run left unfinished.
    if (then.kind() == Work.Kind.QUERY
        || now.kind() != then.kind()
        || now.key() != then.key()
        || failed.effects().tookFile()
        || (later.effects().declined() && !failed.effects().declined())
        || !later.effects().started().containsAll(failed.effects().advanced())) {
      return false;
    }
    if (then.kind() == Work.Kind.SYNC) {
      return true;
    }
    if (then.kind() == Work.Kind.NEWEST_FILE) {
      return now.inputs() == then.inputs() && later.first().value() > failed.id().value();
    }
    if (then.kind() == Work.Kind.CATCHING_UP) {
      return now.inputs() == then.inputs() && (now.tickMs() < 0 || now.tickMs() >= then.tickMs());
    }
    if (then.isNamed()) {
      // Other parameters may be the fix of a run with the defaults, and a backfill's may only tune
      // it. Two different sets of parameters are two pieces of work.
      boolean anyInputs =
          then.kind() == Work.Kind.REGISTERED
              && (then.inputs() == 0 || (failed.cause() == Cause.BACKFILL && now.inputs() == 0));
      return now.isNamed() && now.hasTimeOf(then) && (anyInputs || now.inputs() == then.inputs());
    }
    boolean byHand = later.cause() == Cause.MANUAL || later.cause() == Cause.RETRY;
    return now.inputs() == then.inputs() && (now.hasTimeOf(then) || (then.implied() && byHand));
  }
}
