package dev.signalbox.core.alert;

import dev.signalbox.core.registry.RegistryView;

/** The part of the state that this package reads. */
public interface AlertView extends RegistryView {
  /** The alert state. Safe to read from any thread. */
  Alerts alerts();

  AlertRules alertRules();
}
