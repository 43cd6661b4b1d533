package dev.signalbox.core.run;

/** Why a run exists. Ordinals are part of the disk format: add at the end only. */
public enum Cause {
  MANUAL,
  SCHEDULE,
  BACKFILL,
  RETRY,
  /** Somebody types what it does: its input is a program. */
  SESSION,
  /** Dataset updates have started it. */
  DATASET,
  /** No submission has it. It replaces {@link #SCHEDULE} in lists: see {@link Polls}. */
  EMPTY_POLL
}
