package dev.signalbox.core.run;

/**
 * The states of an attempt. LOST means that the outcome is unknown. Ordinals are part of the disk
 * format: add at the end only.
 */
public enum AttemptState {
  ASSIGNED,
  RUNNING,
  SUCCEEDED,
  FAILED,
  LOST,
  CANCELLED,
  TIMED_OUT;

  public boolean terminal() {
    return ordinal() > RUNNING.ordinal();
  }
}
