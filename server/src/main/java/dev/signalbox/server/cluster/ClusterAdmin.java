package dev.signalbox.server.cluster;

import dev.signalbox.api.v1.ClusterInfo;
import java.time.Duration;

/**
 * Administrative operations on a cluster. Each call may block on another server. A rejected change
 * throws a {@code ServiceException}.
 */
public interface ClusterAdmin {
  ClusterInfo describe();

  /** Whether this server cannot apply the log. Never waits. */
  boolean isStalled();

  /** Removes a permanently lost server. */
  void remove(String id);

  /** Raises the feature level. */
  void finalizeUpgrade();

  /** Transfers leadership to this voter, or to the most up-to-date one if the id is empty. */
  void transferLeader(String id);

  /** Stops or resumes giving new tasks to a server or worker. */
  void drain(String id, boolean drained, Duration deadline);
}
