package dev.signalbox.core.taskstate;

import dev.signalbox.core.machine.Event;

/** The values that a task keeps between runs were replaced. */
public record TaskStateStored(TaskStates.Stored state) implements Event {}
