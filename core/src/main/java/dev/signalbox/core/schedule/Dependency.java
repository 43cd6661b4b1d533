package dev.signalbox.core.schedule;

/**
 * Which runs of an upstream job one scheduled time waits for.
 *
 * @param byWindow those whose windows overlap its own, instead of those scheduled in its window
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
