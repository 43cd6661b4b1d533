package dev.signalbox.core.access;

import dev.signalbox.core.machine.StateView;

/** The part of the state that this package reads. */
public interface ValueView extends StateView {
  /** The secrets, variables and data sources. Safe to read from any thread. */
  SharedValues values();

  AccessRules accessRules();
}
