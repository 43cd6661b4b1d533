package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.MemberCalls;
import java.nio.file.Path;
import java.util.List;

/** The configuration of one member's log. Nothing else may use its directory. */
public record RatisConfig(
    Path dir, Membership membership, Snapshots snapshots, DiskGate.Limits disk) {

  /**
   * The initial membership. Once a log exists, the members are read only from it.
   *
   * @param founders the members of a new group, including this one; empty when joining a group
   */
  public record Membership(String self, List<Group.Member> founders, MemberCalls calls) {
    public Membership {
      founders = List.copyOf(founders);
    }

    public static Membership founder(String self, String address, MemberCalls calls) {
      return new Membership(self, List.of(new Group.Member(self, address)), calls);
    }

    public static Membership joiner(String self, MemberCalls calls) {
      return new Membership(self, List.of(), calls);
    }
  }

  /**
   * A snapshot is taken when any of these limits is reached since the last one. See also {@link
   * SnapshotTrigger#APPLY_MAX_NS}.
   *
   * @param entriesMax entries applied
   * @param bytesMax bytes of entries applied
   * @param segmentsMax log files; each start adds one, so this bounds the files that a mostly idle
   *     server reads after many restarts
   */
  public record Snapshots(long entriesMax, long bytesMax, int segmentsMax) {
    public static final Snapshots DEFAULT = every(64L << 20);

    public Snapshots {
      if (entriesMax < 1 || bytesMax < 1 || segmentsMax < 2) {
        throw new IllegalArgumentException("snapshot limits must be positive, segments >= 2");
      }
    }

    public static Snapshots every(long bytes) {
      return new Snapshots(50_000, bytes, 16);
    }
  }

  public static RatisConfig single(Path dir) {
    return new RatisConfig(
        dir,
        Membership.founder("n1", "", MemberCalls.NONE),
        Snapshots.DEFAULT,
        DiskGate.Limits.DEFAULT);
  }
}
