package dev.signalbox.core.request;

import dev.signalbox.core.machine.Event;

public sealed interface RequestEvent extends Event {
  /** The request ids whose retention had ended by this time have expired. */
  record RequestsForgotten(long nowMs) implements RequestEvent {}

  /**
   * The result of a request other than a run submission, such as a dataset update, was stored under
   * {@code key}, so that a duplicate request gets the same result.
   *
   * @param subject the full name of the object that the request concerns
   */
  record RequestRecorded(String id, String key, String subject, long result, long bodyHash)
      implements RequestEvent {}
}
