package dev.signalbox.core.access;

import dev.signalbox.core.machine.Event;

/** Changes of secrets, variables and data sources. */
public sealed interface ValueEvent extends Event {
  record ValueShared(SharedValue value) implements ValueEvent {}

  record ValueGone(SharedValue value) implements ValueEvent {}
}
