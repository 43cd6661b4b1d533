package dev.signalbox.core.alert;

import dev.signalbox.core.machine.Event;

/** The new state of all alerts. */
public record AlertsChanged(Alerts alerts) implements Event {}
