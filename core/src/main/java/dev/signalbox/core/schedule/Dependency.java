package dev.signalbox.core.schedule;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;

/**
 * Which runs of an upstream job one scheduled time waits for.
 *
 * @param byWindow those whose windows overlap its own, instead of those scheduled in its window
 */
public record Dependency(Tick tick, boolean byWindow) {
  /**
   * Windows are compared only for a job that declares one. The default window ends at the scheduled
   * time, so it would overlap the next upstream run's, and delay the job by almost a period.
   */
  public static Dependency of(Tick tick, Schedule schedule, FeatureLevel level) {
    return new Dependency(
        tick,
        level.has(Feature.WINDOW_DEPENDENCIES)
            && schedule.window().model() == Window.Model.CALENDAR
            && hasWindow(tick));
  }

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

  private static boolean hasWindow(Tick tick) {
    return tick.fromMs() < tick.toMs();
  }
}
