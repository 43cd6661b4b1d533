package dev.signalbox.core.alert;

/**
 * A channel's pending alerts. A message is closed before it is sent, and stays unchanged until it
 * is delivered, so retries are identical. New incidents go into the next message.
 *
 * @param gathering the next message, which is still open
 * @param owed the message to send now; empty if there is none
 * @param closedMs when the last message was closed, in log entry time
 * @param deliveredMs when the last one was delivered, wall time; 0 if none was
 * @param error why delivery has failed so far; may be empty
 */
public record Outbox(
    AlertChannel channel,
    Digest gathering,
    Digest owed,
    long closedMs,
    long deliveredMs,
    String error) {

  /** Incidents within this time of the first one go into the same message. */
  static final long GATHER_MS = 3_000;

  /** A burst of incidents is collected for longer, so that one message reports its size. */
  private static final long STORM_MS = 60_000;

  static Outbox of(AlertChannel channel) {
    return new Outbox(channel, Digest.EMPTY, Digest.EMPTY, 0, 0, "");
  }

  Outbox as(AlertChannel other) {
    return new Outbox(other, gathering, owed, closedMs, deliveredMs, error);
  }

  Outbox with(Incident incident, long nowMs) {
    return new Outbox(channel, gathering.with(incident, nowMs), owed, closedMs, deliveredMs, error);
  }

  Outbox with(String job, Unresolved now) {
    return new Outbox(channel, gathering.with(job, now), owed, closedMs, deliveredMs, error);
  }

  /** When to finalize the next message, by the Raft log's clock. Never while one is undelivered. */
  long dueMs() {
    return gathering.isEmpty() || !owed.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(gathering.sinceMs() + gatherMs(), closedMs + channel.everyMs());
  }

  private long gatherMs() {
    return gathering.isStorm() ? Math.clamp(channel.everyMs(), GATHER_MS, STORM_MS) : GATHER_MS;
  }

  Outbox closed(long nowMs) {
    return new Outbox(channel, Digest.EMPTY, gathering.closed(nowMs), nowMs, deliveredMs, "");
  }

  Outbox delivered(long clockMs) {
    return new Outbox(channel, gathering, Digest.EMPTY, closedMs, clockMs, "");
  }

  Outbox failed(String why, boolean dropped) {
    return new Outbox(
        channel, gathering, dropped ? Digest.EMPTY : owed, closedMs, deliveredMs, why);
  }
}
