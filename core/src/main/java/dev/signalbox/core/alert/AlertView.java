package dev.signalbox.core.alert;

import dev.signalbox.core.registry.RegistryView;

/** The part of the state that this package reads. */
public interface AlertView extends RegistryView {
  /** Any thread may read them. */
  Alerts alerts();
}
