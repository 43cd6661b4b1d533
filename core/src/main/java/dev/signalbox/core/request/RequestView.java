package dev.signalbox.core.request;

import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.registry.AdmissionRules;

/** The part of the state that this package reads. */
public interface RequestView extends StateView {
  Requests requests();

  AdmissionRules admissionRules();
}
