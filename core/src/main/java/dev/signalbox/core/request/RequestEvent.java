package dev.signalbox.core.request;

import dev.signalbox.core.machine.Event;

public sealed interface RequestEvent extends Event {
  /** The request ids whose retention had ended by this time have expired. */
  record RequestsForgotten(long nowMs) implements RequestEvent {}

  /**
   * The result of a request other than a submission was stored under the key.
   *
   * @param subject the full name of what the request is about
   */
  record RequestRecorded(String id, String key, String subject, long result, long bodyHash)
      implements RequestEvent {}
}
