package dev.signalbox.wire.doctor;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * How far another clock is from this one.
 *
 * @param aheadMs negative if it is behind
 * @param errorMs half of the round trip: the true offset is within this distance of {@code aheadMs}
 */
public record ClockOffset(long aheadMs, long errorMs) {
  public static final ClockOffset NONE = new ClockOffset(0, 0);
  private static final long WARNING_MS = 1_000;

  /** Single sign-on tolerates no more, and a schedule for every minute would be a period off. */
  private static final long FAILURE_MS = 60_000;

  private static final int SAMPLES = 3;
  private static final String ADVICE =
      "Synchronize the clocks with NTP (see timedatectl status). Schedules, tokens and"
          + " certificates depend on them.";

  /** Takes the fastest of a few round trips, because the first also opens the connection. */
  public static ClockOffset measure(Supplier<Timestamp> remote) {
    List<ClockOffset> samples = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      long sentMs = System.currentTimeMillis();
      long sentNs = System.nanoTime();
      Timestamp time = remote.get();
      long tripMs = (System.nanoTime() - sentNs) / 1_000_000;
      samples.add(of(sentMs, tripMs, time.getSeconds() * 1_000 + time.getNanos() / 1_000_000));
    }
    return samples.stream().min(Comparator.comparingLong(ClockOffset::errorMs)).orElseThrow();
  }

  static ClockOffset of(long sentMs, long tripMs, long remoteMs) {
    return new ClockOffset(remoteMs - sentMs - tripMs / 2, tripMs / 2 + 1);
  }

  /** This clock as the other one sees it. */
  public ClockOffset reversed() {
    return new ClockOffset(-aheadMs, errorMs);
  }

  /** Reports only an offset that a slow round trip cannot explain. */
  public Check judge(String reference) {
    long certainMs = Math.abs(aheadMs) - errorMs;
    if (certainMs < WARNING_MS) {
      return Checks.ok("clock", "within " + Checks.span(boundMs()) + " of " + reference);
    }
    return Checks.of(
        certainMs < FAILURE_MS ? Check.Status.WARNING : Check.Status.FAILED,
        "clock",
        Checks.span(Math.abs(aheadMs)) + (aheadMs > 0 ? " ahead of " : " behind ") + reference,
        ADVICE);
  }

  private long boundMs() {
    return Math.abs(aheadMs) + errorMs;
  }

  /** Compares with the median, so the outlier is reported even if it took the measurements. */
  public static List<Check> judge(SortedMap<String, ClockOffset> servers) {
    if (servers.size() < 2) {
      return List.of();
    }
    List<String> byOffset = new ArrayList<>(servers.keySet());
    byOffset.sort(Comparator.comparingLong(id -> servers.getOrDefault(id, NONE).aheadMs()));
    String median = byOffset.get(byOffset.size() / 2);
    ClockOffset reference = servers.getOrDefault(median, NONE);
    List<Check> checks = new ArrayList<>();
    servers.forEach(
        (id, own) -> {
          if (!id.equals(median)) {
            var relative =
                new ClockOffset(own.aheadMs - reference.aheadMs, own.errorMs + reference.errorMs);
            checks.add(Checks.on(id, relative.judge(median)));
          }
        });
    return checks;
  }
}
