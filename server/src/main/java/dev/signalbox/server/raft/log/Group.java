package dev.signalbox.server.raft.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The members that share one log, as this one sees them. Thread-safe. */
public interface Group {
  /** Of a log that has one member and will never have more. */
  Group ALONE = new Alone();

  /**
   * A member.
   *
   * @param id as in its own data directory; it never changes
   * @param address host:port for the others
   */
  record Member(String id, String address) {}

  /**
   * Who is in the group.
   *
   * @param voters an entry is committed when most of them have it
   * @param learners have the log too, and do not count
   */
  record Members(List<Member> voters, List<Member> learners) {
    public Members {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
    }

    public Stream<Member> all() {
      return Stream.concat(voters.stream(), learners.stream());
    }

    public Stream<Member> except(String id) {
      return all().filter(member -> !member.id().equals(id));
    }

    public Optional<Member> find(String id) {
      return all().filter(member -> member.id().equals(id)).findFirst();
    }
  }

  Members members();

  /** As {@link #members()}, with the addresses that the log has. */
  default Members stored() {
    return members();
  }

  /** Uses this address for a member until the log has another one. */
  default void relocate(Member member) {}

  /** Who leads, as far as this member knows; empty while nobody does. */
  Optional<Member> leader();

  /**
   * Changes who is in the group; only its leader can. Completes when the change is committed, and
   * the new members have caught up before that; or with a {@link LogException}.
   */
  CompletionStage<Void> change(Members members);

  /** Has another member lead in place of this one, which leads; it may take a second. */
  CompletionStage<Void> handOver(Member next);

  /**
   * Confirms this member's leadership, without a clock. Completes when a quorum has accepted a
   * request that was sent after this call, and this member has applied every entry that was
   * committed before it. Fails with a {@link LogException} if this member is not the leader, or
   * steps down first. Completes on a thread of the log, which dependents must not block.
   */
  CompletionStage<Void> confirmLeadership();

  /** How far each member has the log, this one first. Only the leader knows of the others. */
  List<Progress> progress();

  /**
   * How a member keeps up.
   *
   * @param index the last entry that it has
   * @param silentMs since it last answered
   */
  record Progress(String member, long index, long silentMs) {}

  /** As this member knows it; zeros while its log is not open. */
  default Position position() {
    return new Position(0, 0);
  }

  record Position(long term, long commitIndex) {}

  /** Answers a call that another member made by its {@link MemberCalls}. May wait for the disk. */
  byte[] receive(byte[] request) throws IOException;

  /** The same for an event loop. Empty, and without effect, if this call needs {@link #receive}. */
  default Optional<CompletionStage<byte[]>> receiveWithoutBlocking(byte[] request) {
    return Optional.empty();
  }

  /** The only member of its group. */
  final class Alone implements Group {
    private static final Member SELF = new Member("n1", "");

    private Alone() {}

    @Override
    public Members members() {
      return new Members(List.of(SELF), List.of());
    }

    @Override
    public Optional<Member> leader() {
      return Optional.of(SELF);
    }

    @Override
    public CompletionStage<Void> change(Members members) {
      return CompletableFuture.failedStage(
          new LogException(LogException.Kind.CLOSED, "this log takes no other members"));
    }

    @Override
    public CompletionStage<Void> handOver(Member next) {
      return change(members());
    }

    @Override
    public CompletionStage<Void> confirmLeadership() {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public List<Progress> progress() {
      return List.of();
    }

    @Override
    public byte[] receive(byte[] request) throws IOException {
      throw new IOException("this log has no other members");
    }
  }
}
