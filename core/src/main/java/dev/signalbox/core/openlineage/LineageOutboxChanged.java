package dev.signalbox.core.openlineage;

import dev.signalbox.core.machine.Event;

/** The outbox of OpenLineage events has changed. */
public record LineageOutboxChanged(OutboxChange change) implements Event {}
