package dev.signalbox.server;

import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.raft.log.Log;
import java.util.function.Supplier;

/** The text for {@code systemctl status}. The address is empty until the server takes calls. */
record StatusLine(Cluster cluster, Log log, Supplier<String> address) implements Supplier<String> {
  /** The status before the log is open. */
  static Supplier<String> opening(ServerConfig config, boolean isNew) {
    return () ->
        isNew && !config.cluster().join().isEmpty()
            ? "Joining the cluster at " + config.cluster().join()
            : "Opening " + config.dataDir();
  }

  @Override
  public String get() {
    if (address.get().isEmpty()) {
      return (cluster.hasLeader() ? "Replaying the log" : "Waiting for a quorum")
          + ", at entry "
          + log.appliedIndex();
    }
    String role = log.leading() ? "as the leader" : "as a follower";
    return "Serving at "
        + address.get()
        + (cluster.hasLeader() ? " " + role : ", read-only: no quorum");
  }
}
