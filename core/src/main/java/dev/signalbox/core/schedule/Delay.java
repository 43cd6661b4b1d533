package dev.signalbox.core.schedule;

/**
 * Explains to users why a schedule did not run on time.
 *
 * @param waitsFor what the overdue run waits for; empty if no run is due and waiting
 * @param skippedMs the latest scheduled time skipped since the last run, or 0
 */
public record Delay(String waitsFor, long skippedMs) {
  public static final Delay NONE = new Delay("", 0);
}
