package dev.signalbox.armada.server;

import dev.signalbox.armada.Peers;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group.Member;
import io.grpc.Channel;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Assigns Armada job sets to servers by rendezvous hashing. The servers agree without coordination,
 * unless they differ on which servers are reachable.
 */
public final class ArmadaPeers implements Peers {
  private static final long AVOID_FAILED_PEER_NS = TimeUnit.SECONDS.toNanos(20);

  private final OtherServers others;

  /** The time of the last failed call to each server. */
  private final Map<String, Long> gone = new ConcurrentHashMap<>();

  public ArmadaPeers(OtherServers others) {
    this.others = others;
  }

  @Override
  public Optional<Peer> follower(String queue, String jobSet) {
    String self = others.self();
    return others
        .group()
        .members()
        .all()
        .filter(member -> member.id().equals(self) || !isGone(member))
        .min(Comparator.comparingInt(member -> place(member.id(), queue, jobSet)))
        .filter(member -> !member.id().equals(self) && !member.address().isEmpty())
        .map(
            member ->
                new Peer(
                    others.channels().channel(member.address()),
                    () -> gone.put(member.id(), System.nanoTime())));
  }

  @Override
  public List<Channel> all() {
    return others.all().stream()
        .filter(member -> !member.address().isEmpty())
        .map(member -> others.channels().channel(member.address()))
        .toList();
  }

  private boolean isGone(Member member) {
    Long since = gone.get(member.id());
    return since != null && System.nanoTime() - since < AVOID_FAILED_PEER_NS;
  }

  /** A member's rank for a job set. Every server computes the same value. */
  static int place(String member, String queue, String jobSet) {
    int hash = (member + '\n' + queue + '\n' + jobSet).hashCode() * 0x9E3779B9;
    return (hash ^ hash >>> 16) * 0x85EBCA6B;
  }
}
