package dev.signalbox.server.raft.replica;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import java.util.Set;

/**
 * Which runs to list, newest id first.
 *
 * @param states the run is in one of them; empty for all
 * @param name of the job, as {@link dev.signalbox.core.job.FullName#matches} takes it
 * @param queue exact full name of the queue; empty for all
 * @param createdAfterMs created at or after this wall time, milliseconds since 1970; 0 for all
 * @param createdBeforeMs created before this wall time; {@link Long#MAX_VALUE} for all
 * @param beforeId only ids below it; {@link Long#MAX_VALUE} for all
 * @param limit at most so many, 1 to 1000
 */
public record RunQuery(
    Set<RunState> states,
    String name,
    String queue,
    long createdAfterMs,
    long createdBeforeMs,
    long beforeId,
    int limit) {
  public RunQuery {
    states = Set.copyOf(states);
  }

  /** The latest run of a job. */
  public static RunQuery latestOf(String name) {
    return new RunQuery(Set.of(), name, "", 0, Long.MAX_VALUE, Long.MAX_VALUE, 1);
  }

  /** The newest runs. */
  public static RunQuery newest(int limit) {
    return new RunQuery(Set.of(), "", "", 0, Long.MAX_VALUE, Long.MAX_VALUE, limit);
  }

  /** The same query for the page after the run with this id. */
  public RunQuery before(long id) {
    return new RunQuery(states, name, queue, createdAfterMs, createdBeforeMs, id, limit);
  }

  /** The same query for one namespace. */
  public RunQuery in(String namespace) {
    return new RunQuery(
        states, namespace + "/", queue, createdAfterMs, createdBeforeMs, beforeId, limit);
  }

  boolean matches(Run run) {
    return matches(run.state(), run.spec().name(), run.spec().queue(), run.createdMs());
  }

  /** Whether a run with these properties passes the filters. Its id is not checked. */
  public boolean matches(RunState state, String job, String runQueue, long createdMs) {
    return (states.isEmpty() || states.contains(state))
        && FullName.matches(name, job)
        && (queue.isEmpty() || queue.equals(runQueue))
        && createdMs >= createdAfterMs
        && createdMs < createdBeforeMs;
  }
}
