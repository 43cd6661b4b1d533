package dev.signalbox.core.run;

/** Why a run or an attempt is being stopped. Ordinals are stored: add at the end only. */
public enum StopCause {
  NONE,
  CANCEL,
  TIMEOUT,
  /** No client fetched output within the submission's fetch timeout. */
  NOT_FETCHED,
  /** A user requested cancellation, including of tasks with the rule {@code always}. */
  AT_ONCE,
  /** The deadline of the worker's drain has passed. Only for attempts, from feature level 6. */
  DRAIN;

  public boolean requested() {
    return this != NONE;
  }
}
