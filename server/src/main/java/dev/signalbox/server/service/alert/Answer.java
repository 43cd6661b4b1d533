package dev.signalbox.server.service.alert;

import java.time.Duration;
import java.util.List;

/**
 * The result of one attempt to send a message.
 *
 * @param text the receiver's response, or the reason why there was none
 * @param retryAfter the delay that the receiver requested, or zero
 * @param pending the e-mail recipients that neither have the message nor were rejected permanently
 */
public record Answer(Result result, String text, Duration retryAfter, List<String> pending) {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
  private static final int DOUBLINGS_MAX = 4;

  enum Result {
    /** Accepted. For an e-mail, at least one recipient was accepted. */
    TAKEN,
    /** Not accepted, for a reason that does not depend on the content. */
    FAILED,
    /** HTTP 403, which can mean wrong credentials or a firewall that blocks the content. */
    FORBIDDEN,
    /** Rejected for its content. Sending the same content again is pointless. */
    REJECTED
  }

  public Answer {
    pending = List.copyOf(pending);
  }

  static Answer failed(String text, List<String> pending) {
    return new Answer(Result.FAILED, text, Duration.ZERO, pending);
  }

  public boolean taken() {
    return result == Result.TAKEN;
  }

  public boolean rejected() {
    return result == Result.REJECTED;
  }

  public boolean hasHttpStatus(int status) {
    return text.startsWith("HTTP " + status);
  }

  /** The backoff before the next attempt, given the number of earlier failures. */
  public long pauseNs(int failures) {
    return pauseNs(FIRST_PAUSE, failures);
  }

  long pauseNs(Duration first, int failures) {
    return Math.max(first.toNanos() << Math.min(failures, DOUBLINGS_MAX), retryAfter.toNanos());
  }
}
