package dev.signalbox.core.alert;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;

/**
 * What a channel is owed. A message is closed before it is sent, and stays as it is until somebody
 * has got it: so it is the same each time, and what happens meanwhile goes into the next one.
 *
 * @param gathering what the next message will say
 * @param owed the message to be sent now; empty if there is none
 * @param closedMs when the last message was closed, by the time of entries
 * @param deliveredMs when the last one was taken, wall time; 0 if none was
 * @param error why the message could not be sent so far; may be empty
 */
public record Outbox(
    AlertChannel channel,
    Digest gathering,
    Digest owed,
    long closedMs,
    long deliveredMs,
    String error) {

  /** What comes within it after the first incident goes into the same message. */
  static final long GATHER_MS = 3_000;

  /** A storm is gathered for longer, so that one message tells how large it is. */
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

  /** When the next message can be closed, by the time of entries; never while one is owed. */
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

  Outbox failed(String why, FeatureLevel level) {
    boolean dropped =
        level.has(Feature.REJECTED_ALERTS) && why.startsWith(FrozenText.DROPPED_ALERT);
    return new Outbox(
        channel, gathering, dropped ? Digest.EMPTY : owed, closedMs, deliveredMs, why);
  }
}
