package dev.signalbox.core.run;

/** Why a run exists. Ordinals are part of the disk format: add at the end only. */
public enum Cause {
  MANUAL,
  SCHEDULE,
  BACKFILL,
  RETRY,
  /** An interactive session, which executes what the user types while it runs. */
  SESSION,
  /** Triggered by dataset updates. */
  DATASET,
  /** A scheduled run that polled for events and found none. Used only in run lists. */
  EMPTY_POLL
}
