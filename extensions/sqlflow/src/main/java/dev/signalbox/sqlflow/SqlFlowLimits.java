package dev.signalbox.sqlflow;

import java.time.Duration;

/**
 * Limits for SQLFlow clients, which fetch without a timeout and sleep for 2 s after each response
 * but the last.
 *
 * @param answerBytesMax the largest response that a client accepts
 * @param largeAnswersMax the limit on concurrent large responses, which bounds memory; others are
 *     sent at the small size
 * @param waitMax how long a fetch waits before it returns an empty response
 * @param logDelayMax how long a log line is held to batch it with later output
 * @param lease how long a run may go without a fetch before it is cancelled
 * @param hangUpGrace how long after a disconnect the run is cancelled, unless a client fetches
 *     again
 */
public record SqlFlowLimits(
    int answerBytesMax,
    int largeAnswersMax,
    Duration waitMax,
    Duration logDelayMax,
    Duration lease,
    Duration hangUpGrace) {
  public static final SqlFlowLimits DEFAULT =
      new SqlFlowLimits(
          4 * 1024 * 1024,
          24,
          Duration.ofSeconds(50),
          Duration.ofSeconds(5),
          Duration.ofSeconds(60),
          Duration.ofSeconds(10));
}
