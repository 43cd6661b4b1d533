package dev.signalbox.core.request;

import dev.signalbox.core.machine.StateView;

/** The part of the state that this package reads. */
public interface RequestView extends StateView {
  Requests requests();
}
