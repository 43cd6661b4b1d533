package dev.signalbox.core.schedule;

/**
 * Selects the runs of an upstream job that the run for {@code tick} waits for.
 *
 * @param byWindow if true, selects runs whose data interval overlaps that of {@code tick};
 *     otherwise, runs that were scheduled within that interval
 */
public record Dependency(Tick tick, boolean byWindow) {

  public boolean needs(Tick upstream) {
    return !isAfter(upstream) && !isBefore(upstream);
  }

  /** Whether neither this upstream time nor any earlier one is needed. */
  public boolean isAfter(Tick upstream) {
    return (comparesWindows(upstream) ? upstream.toMs() : upstream.timeMs()) <= tick.fromMs();
  }

  /** Whether neither this upstream time nor any later one is needed. */
  public boolean isBefore(Tick upstream) {
    return comparesWindows(upstream)
        ? upstream.fromMs() >= tick.toMs()
        : upstream.timeMs() > tick.needsUntilMs();
  }

  private boolean comparesWindows(Tick upstream) {
    return byWindow && hasWindow(upstream);
  }

  static boolean hasWindow(Tick tick) {
    return tick.fromMs() < tick.toMs();
  }
}
