package dev.signalbox.core.run;

/** The states of a task. Ordinals are part of the disk format: add at the end only. */
public enum TaskState {
  WAITING,
  READY,
  RUNNING,
  SUCCEEDED,
  FAILED,
  SKIPPED,
  CANCELLED;

  public boolean terminal() {
    return ordinal() > RUNNING.ordinal();
  }

  /** Whether it had a reason to run, and has not succeeded. */
  public boolean failure() {
    return this == FAILED || this == CANCELLED;
  }
}
