package dev.signalbox.server.cluster;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.DataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/** Detects that this server was removed from its cluster, or started a second one by mistake. */
public record MembershipCheck(Cluster cluster, DataDir dataDir, long startMs) {
  /** An existing cluster with a member at this address would call within this time. */
  private static final long FOUNDING_MS = 60_000;

  /** The reason why the server must stop, if there is one. May block. */
  public Optional<Throwable> problem() throws IOException {
    return misplaced().or(this::removed).map(IllegalStateException::new);
  }

  /** Detects a member that lost its data, and founded a second cluster at its old address. */
  private Optional<String> misplaced() throws IOException {
    if (!dataDir.founding()) {
      return Optional.empty();
    }
    if (!cluster.alone() || System.currentTimeMillis() - startMs > FOUNDING_MS) {
      dataDir.founding(false);
      return Optional.empty();
    }
    return cluster.wantedElsewhere()
        ? Optional.of(
            ErrorCode.CLUSTER_MEMBER_EXPECTED.message(
                ("an existing cluster expects a member at this address, so the"
                        + " new data directory %s must not start its own cluster. Move it away, and"
                        + " start with --join and the address of a member")
                    .formatted(dataDir.root())))
        : Optional.empty();
  }

  private Optional<String> removed() {
    return cluster.membership().isRemoved()
        ? Optional.of(
            ErrorCode.CLUSTER_SERVER_REMOVED.message(
                ("this server was removed from its cluster, or its identity was revoked. To add it again,"
                        + " move %s away, and start with --join")
                    .formatted(dataDir.root())))
        : Optional.empty();
  }

  /**
   * Rejects the CLI's automatic start of a cluster member, which would listen on a random port that
   * clients do not know.
   */
  public static void rejectLocalMember(boolean onDemand, Cluster cluster, DataDir dataDir)
      throws IOException {
    if (onDemand && !cluster.alone()) {
      throw new CodedIOException(
          ErrorCode.CLUSTER_SERVER_STOPPED,
          "the server of "
              + dataDir.root()
              + " belongs to a cluster and is not running; start it with signalbox server, or use --server");
    }
  }

  /** Rejects joining with a directory that founded its own cluster: its data would be lost. */
  public static void rejectFounder(Cluster cluster, DataDir dataDir) throws IOException {
    if (dataDir.founded()
        && cluster.alone()
        && !Files.exists(dataDir.root().resolve(DataDir.FOUNDED_WITH_JOIN))) {
      throw new CodedIOException(
          ErrorCode.CLUSTER_ALREADY_FOUNDED,
          ("%s already has its own cluster, and cannot join another."
                  + " Omit --join, or choose a new --data-dir")
              .formatted(dataDir.root()));
    }
  }
}
