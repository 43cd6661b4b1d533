package dev.signalbox.core.access;

import dev.signalbox.core.machine.StateView;

/** The part of the state that this package reads. */
public interface ValueView extends StateView {
  /** Any thread may read them. */
  SharedValues values();
}
