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

  public boolean failure() {
    return this == FAILED || this == CANCELLED;
  }
}
