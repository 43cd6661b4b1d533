package dev.signalbox.core.token;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;

/**
 * A client's handle for a run, with its position in the run's events and output.
 *
 * @param index the log entry that submitted the run; a server must apply it before reporting that
 *     the run does not exist
 * @param cursor how far the client has fetched
 * @param createdMs the run's creation time, or 0. After a restore from a backup, another run can
 *     get the same id and the same index.
 */
public record Token(RunId run, long index, Cursor cursor, long createdMs) {
  public Token {
    if (index < 0) {
      throw new IllegalArgumentException("index " + index);
    }
  }

  public Token(RunId run, long index, Cursor cursor) {
    this(run, index, cursor, 0);
  }

  /** A token at the run's start. It has the creation time if the feature level allows. */
  public static Token start(Run run, FeatureLevel level) {
    long createdMs = level.has(Feature.DATED_TOKENS) ? run.createdMs() : 0;
    return new Token(run.id(), run.index(), Cursor.START, createdMs);
  }

  /** Whether this token was issued for that run, and not for an earlier one with its id. */
  public boolean isOf(Run found) {
    return (index == 0 || index == found.index())
        && (createdMs == 0 || createdMs == found.createdMs());
  }

  public static Token start(RunId run, long index) {
    return new Token(run, index, Cursor.START);
  }

  /** {@link Cursor#delivered} needs the same feature level as {@code createdMs}. */
  public boolean holdsDelivered() {
    return createdMs != 0;
  }

  public Token at(Cursor place) {
    return new Token(run, index, place, createdMs);
  }
}
