package dev.signalbox.core.openlineage;

import dev.signalbox.core.machine.Event;

/** The outbox has changed. */
public record LineageOutboxChanged(OutboxChange change) implements Event {}
