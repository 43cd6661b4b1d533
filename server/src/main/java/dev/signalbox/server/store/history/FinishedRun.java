package dev.signalbox.server.store.history;

import java.util.Arrays;

/**
 * A run that has ended. Times are milliseconds since 1970.
 *
 * @param name the job's name
 * @param state the ordinal of its RunState
 * @param summary extra fields for lists, encoded by the caller; small, and may be empty
 * @param body the whole run, encoded by the caller
 */
public record FinishedRun(
    long id,
    String name,
    String queue,
    int state,
    long createdMs,
    long endedMs,
    byte[] summary,
    byte[] body) {
  static final byte[] NOTHING = {};

  /** The approximate size in memory. */
  long bytes() {
    return 200L + name.length() + queue.length() + summary.length + body.length;
  }

  FinishedRun endedFrom(long ms) {
    return endedMs >= ms
        ? this
        : new FinishedRun(id, name, queue, state, createdMs, ms, summary, body);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FinishedRun run
        && id == run.id
        && name.equals(run.name)
        && queue.equals(run.queue)
        && state == run.state
        && createdMs == run.createdMs
        && endedMs == run.endedMs
        && Arrays.equals(summary, run.summary)
        && Arrays.equals(body, run.body);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(id);
  }

  @Override
  public String toString() {
    return "FinishedRun[id=" + id + ", name=" + name + ", state=" + state + "]";
  }
}
