package dev.signalbox.server.cluster;

import dev.signalbox.api.v1.ClusterInfo;
import java.util.Optional;

/**
 * What operators ask of a cluster. Each call may block on another server. A change returns its
 * error as {@code SB-…: message}, or empty if it was made.
 */
public interface ClusterAdmin {
  ClusterInfo describe();

  /** Removes a permanently lost server. */
  Optional<String> remove(String id);

  /** Raises the feature level. */
  Optional<String> finalizeUpgrade();

  /** Makes this voter the leader; with an empty id, the one that is furthest in the log. */
  Optional<String> transferLeader(String id);

  /** Stops or resumes giving new tasks to a server or worker. */
  Optional<String> drain(String id, boolean drained);
}
