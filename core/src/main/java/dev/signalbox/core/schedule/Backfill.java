package dev.signalbox.core.schedule;

import dev.signalbox.core.job.JobRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs for times that are past, as somebody asked for them. Immutable.
 *
 * @param number from 1
 * @param phase where it stands
 * @param message for people: why it stands there
 * @param count how many ticks it has
 * @param begun how many of them have begun their run
 * @param live those whose run goes on
 * @param failures how many runs have not succeeded, and were not repaired
 * @param failed the last of those
 * @param beganMs when it was asked for
 * @param endedMs when it ended, or 0
 */
public record Backfill(
    long number,
    BackfillOrder order,
    Phase phase,
    String message,
    int count,
    int begun,
    List<Ran> live,
    int failures,
    List<Ran> failed,
    long beganMs,
    long endedMs) {
  /** Of the failed ones that are told by name. */
  private static final int FAILED_MAX = 100;

  /** Ordinals are part of the format. */
  public enum Phase {
    RUNNING,
    /** What has begun goes on; the next ones wait. */
    PAUSED,
    SUCCEEDED,
    /** All have run, and some have not succeeded. */
    FAILED,
    CANCELLED;

    public boolean ended() {
      return compareTo(PAUSED) > 0;
    }
  }

  /** What may be done with one. Ordinals are part of the format. */
  public enum Action {
    PAUSE,
    RESUME,
    CANCEL
  }

  /** A tick and the number of its run. */
  public record Ran(Tick tick, long run) {}

  public Backfill {
    live = List.copyOf(live);
    failed = List.copyOf(failed);
  }

  static Backfill begin(long number, BackfillOrder order, long nowMs) {
    int count = order.ticks().size();
    return new Backfill(
        number, order, Phase.RUNNING, "", count, 0, List.of(), 0, List.of(), nowMs, 0);
  }

  /** As people write it. */
  public String id() {
    return id(number);
  }

  public static String id(long number) {
    return "b" + number;
  }

  /** Reads what {@link #id} gives; a number alone is one, too. */
  public static Optional<Long> parse(String text) {
    return text.matches("b?[1-9][0-9]{0,17}")
        ? Optional.of(Long.parseLong(text.replaceFirst("b", "")))
        : Optional.empty();
  }

  public String job() {
    return order.job();
  }

  /** The tick whose run may begin now. */
  public Optional<Tick> next() {
    return phase == Phase.RUNNING && begun < count && live.size() < order.atMost()
        ? Optional.of(order.ticks().get(begun))
        : Optional.empty();
  }

  /** The times whose runs it has yet to start. */
  public List<Tick> notStarted() {
    return order.ticks().subList(Math.min(begun, order.ticks().size()), order.ticks().size());
  }

  /** A time that the downstream time needs, and that has still to run, runs now, or has failed. */
  Optional<Tick> owedTo(Dependency downstream) {
    return Stream.concat(
            Stream.concat(live.stream(), failed.stream()).map(Ran::tick),
            order.ticks().stream().skip(begun))
        .filter(downstream::needs)
        .findFirst();
  }

  /** The times that have not run yet, or run now. */
  Set<Long> awaited() {
    TreeSet<Long> times = new TreeSet<>();
    live.forEach(ran -> times.add(ran.tick().timeMs()));
    order.ticks().stream().skip(begun).forEach(tick -> times.add(tick.timeMs()));
    return times;
  }

  // ---- change --------------------------------------------------------------------------------

  /** Its next tick has begun this run. */
  Backfill began(long run) {
    List<Ran> all = new ArrayList<>(live);
    all.add(new Ran(order.ticks().get(begun), run));
    return with(phase, message, begun + 1, all);
  }

  /** A run of it has ended. */
  Backfill ended(long run, boolean succeeded, long nowMs) {
    List<Ran> left = live.stream().filter(ran -> ran.run() != run).toList();
    Backfill after = with(phase, message, begun, left);
    if (!succeeded && !phase.ended()) {
      after = after.failing(live.stream().filter(ran -> ran.run() == run).findFirst());
    }
    return after.begun == count && left.isEmpty() && !phase.ended()
        ? after.over(after.failures == 0 ? Phase.SUCCEEDED : Phase.FAILED, "", nowMs)
        : after;
  }

  private Backfill failing(Optional<Ran> which) {
    List<Ran> all = new ArrayList<>(failed);
    which.ifPresent(all::add);
    boolean stops = phase == Phase.RUNNING && !order.goesOn() && begun < count;
    String why =
        which.map(ran -> "r" + ran.run() + " for " + ran.tick().text()).orElse("a run")
            + " did not succeed";
    return new Backfill(
        number,
        order,
        stops ? Phase.PAUSED : phase,
        stops ? why : message,
        count,
        begun,
        live,
        failures + 1,
        all.subList(Math.max(0, all.size() - FAILED_MAX), all.size()),
        beganMs,
        endedMs);
  }

  /** Another run for this time has succeeded, whoever began it: it is no failure any more. */
  Backfill repaired(long timeMs) {
    List<Ran> left = failed.stream().filter(ran -> ran.tick().timeMs() != timeMs).toList();
    int failuresLeft = failures - (failed.size() - left.size());
    Phase now = phase == Phase.FAILED && failuresLeft == 0 ? Phase.SUCCEEDED : phase;
    String why = phase == Phase.PAUSED && failuresLeft == 0 ? "" : message;
    return new Backfill(
        number, order, now, why, count, begun, live, failuresLeft, left, beganMs, endedMs);
  }

  public Backfill withRules(JobRules rules) {
    return new Backfill(
        number,
        order.withRules(rules),
        phase,
        message,
        count,
        begun,
        live,
        failures,
        failed,
        beganMs,
        endedMs);
  }

  Backfill paused(boolean now) {
    return with(now ? Phase.PAUSED : Phase.RUNNING, "", begun, live);
  }

  /** No more of it begins. */
  Backfill over(Phase end, String why, long nowMs) {
    return new Backfill(
        number,
        order.withoutTicks(),
        end,
        why,
        count,
        begun,
        live,
        failures,
        failed,
        beganMs,
        nowMs);
  }

  private Backfill with(Phase now, String why, int begunNow, List<Ran> liveNow) {
    return new Backfill(
        number, order, now, why, count, begunNow, liveNow, failures, failed, beganMs, endedMs);
  }
}
