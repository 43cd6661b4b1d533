package dev.signalbox.core.taskstate;

import dev.signalbox.core.machine.Event;

/** A task's state was replaced. */
public record TaskStateStored(TaskStates.Stored state) implements Event {}
