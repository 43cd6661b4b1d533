package dev.signalbox.core.machine;

import java.util.function.Supplier;

/** The state's lock, for a long read that needs it only for single lookups. */
public interface StateLock {
  /** Runs a quick lookup between two log entries. */
  <T> T hold(Supplier<T> lookup);
}
