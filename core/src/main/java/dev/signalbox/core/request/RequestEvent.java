package dev.signalbox.core.request;

import dev.signalbox.core.machine.Event;

/** Changes of the request ids that the state remembers. */
public sealed interface RequestEvent extends Event {
  /** The ids that are too old at this time have expired. */
  record RequestsForgotten(long nowMs) implements RequestEvent {}

  /** A request that is not a submission has had this result, and is stored under the key. */
  record RequestRecorded(String id, String key, long result, long bodyHash)
      implements RequestEvent {}
}
