package dev.signalbox.core.openlineage;

import dev.signalbox.core.machine.Event;

public record LineageOutboxChanged(OutboxChange change) implements Event {}
