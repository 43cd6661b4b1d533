package dev.signalbox.core.failure;

import dev.signalbox.core.machine.Event;

/** The unresolved failures of a job have changed. */
public record FailuresChanged(String job, Failures failures) implements Event {}
