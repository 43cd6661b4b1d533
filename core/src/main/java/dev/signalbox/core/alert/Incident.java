package dev.signalbox.core.alert;

import dev.signalbox.core.job.AlertEvent;

/**
 * Something that people are told.
 *
 * @param run its number; 0 if it has not begun
 * @param timeMs when, wall time, milliseconds since 1970
 * @param detail for people: why a run failed, or what came before a recovery
 */
public record Incident(AlertEvent event, String job, long run, long timeMs, String detail) {
  /** A server takes the place of the job. No job has a space in its name. */
  static final String SERVER = "server ";

  public static Incident ofServer(String id, boolean down, long timeMs, String detail) {
    return new Incident(
        down ? AlertEvent.FAILURE : AlertEvent.RECOVERY, SERVER + id, 0, timeMs, detail);
  }
}
