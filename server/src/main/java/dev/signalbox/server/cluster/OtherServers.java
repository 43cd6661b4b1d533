package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.MembersGrpc.MembersBlockingStub;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Group.Member;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the servers other than the one with the id {@code self}, and calls them in turn. */
public record OtherServers(String self, Group group, MemberChannels channels) {
  private static final Logger LOG = LoggerFactory.getLogger(OtherServers.class);

  /** A blocking call to one server. */
  @FunctionalInterface
  public interface Request<T> {
    /** Returns empty if the server has responded, but the next one must be asked. */
    Optional<T> send(Member server) throws IOException;
  }

  /** The first result, and the errors of the servers that were asked before it. */
  public record Replies<T>(Optional<T> result, SequencedMap<Member, Exception> failures) {}

  /** Servers whose last call timed out come last, to avoid needless delays. */
  public List<Member> all() {
    return preferring("");
  }

  /** Like {@link #all}, but the given server comes first unless its last call timed out. */
  public List<Member> preferring(String id) {
    return group
        .members()
        .except(self)
        .sorted(
            Comparator.comparing(channels::isSilent)
                .thenComparing(server -> !server.id().equals(id)))
        .toList();
  }

  public boolean isEmpty() {
    return group.members().all().count() < 2;
  }

  /** Empty if there is no leader, or this server is the leader. */
  public Optional<Member> leader() {
    return group.leader().filter(server -> !server.id().equals(self));
  }

  /** Calls throw {@link StatusRuntimeException} after the timeout. */
  public MembersBlockingStub stub(Member server, long timeoutMs) {
    return channels.member(server.address(), timeoutMs);
  }

  public <T> Replies<T> ask(Request<T> request) {
    return ask(all(), request);
  }

  /** Asks these servers in turn, until one has a result. */
  public <T> Replies<T> ask(List<Member> servers, Request<T> request) {
    SequencedMap<Member, Exception> failures = new LinkedHashMap<>();
    for (Member server : servers) {
      try {
        Optional<T> result = request.send(server);
        if (result.isPresent()) {
          return new Replies<>(result, failures);
        }
      } catch (IOException | StatusRuntimeException e) {
        LOG.debug("event=call-failed server={} reason=\"{}\"", server.id(), e.getMessage());
        failures.put(server, e);
      }
    }
    return new Replies<>(Optional.empty(), failures);
  }
}
