package dev.signalbox.core.failure;

import dev.signalbox.core.alert.AlertView;

/** The part of the state that this package reads. */
public interface FailureView extends AlertView {
  /** Safe to read from any thread. */
  Failures failures();
}
