package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.MemberCalls;
import java.nio.file.Path;
import java.util.List;

/**
 * How the log of one member is set up.
 *
 * @param dir its directory, of its own
 */
public record RatisConfig(
    Path dir, Membership membership, Snapshots snapshots, DiskGate.Limits disk) {

  /**
   * This member and the others. Once there is a log, who is in the group stands there alone.
   *
   * @param self the id of this member
   * @param founders the members of a new group, this one among them; empty for one that waits to be
   *     taken into a group
   * @param calls how it reaches others
   */
  public record Membership(String self, List<Group.Member> founders, MemberCalls calls) {
    public Membership {
      founders = List.copyOf(founders);
    }

    /** Founds a group of its own, which others may join. */
    public static Membership founder(String self, String address, MemberCalls calls) {
      return new Membership(self, List.of(new Group.Member(self, address)), calls);
    }

    /** Waits until the leader of a group takes it in. */
    public static Membership joiner(String self, MemberCalls calls) {
      return new Membership(self, List.of(), calls);
    }
  }

  /**
   * When snapshots are taken: whichever comes first since the last one. See also {@link
   * SnapshotTrigger#APPLY_MAX_NS}.
   *
   * @param entriesMax entries applied
   * @param bytesMax bytes of entries applied
   * @param segmentsMax log files; each start of a node begins a new one, so this bounds how many
   *     files a node reads that is started often and has little to do
   */
  public record Snapshots(long entriesMax, long bytesMax, int segmentsMax) {
    public static final Snapshots DEFAULT = new Snapshots(50_000, 64L << 20, 16);

    public Snapshots {
      if (entriesMax < 1 || bytesMax < 1 || segmentsMax < 2) {
        throw new IllegalArgumentException("snapshot limits must be positive, segments >= 2");
      }
    }
  }

  /** One member that stays alone, with defaults. */
  public static RatisConfig single(Path dir) {
    return new RatisConfig(
        dir,
        Membership.founder("n1", "", MemberCalls.NONE),
        Snapshots.DEFAULT,
        DiskGate.Limits.DEFAULT);
  }
}
