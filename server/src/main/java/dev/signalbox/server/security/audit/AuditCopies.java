package dev.signalbox.server.security.audit;

import dev.signalbox.api.members.v1.MemberAuditGrpc;
import dev.signalbox.api.members.v1.PullAuditRequest;
import dev.signalbox.api.members.v1.PullAuditResponse;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.worker.background.Uncaught;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the entries that other servers have and this one lacks. */
final class AuditCopies {
  private static final Logger LOG = LoggerFactory.getLogger(AuditCopies.class);
  private static final long CALL_MS_MAX = 5_000;
  private static final long CATCH_UP_NS = 10_000_000_000L;

  private final AuditStore store;
  private final OtherServers others;
  private final Executor blocking;
  private final Set<String> copying = ConcurrentHashMap.newKeySet();

  AuditCopies(AuditStore store, OtherServers others, Executor blocking) {
    this.store = store;
    this.others = others;
    this.blocking = blocking;
  }

  /** Starts copying from each server, so that one that is down does not delay the others. */
  void round() {
    peers()
        .forEach(
            (id, channel) -> {
              if (copying.add(id)) {
                Uncaught.watch(
                    start(id, channel, false).whenComplete((_, _) -> copying.remove(id)));
              }
            });
  }

  /** Copies what has been recorded until now, and returns the servers for which that failed. */
  List<String> catchUp() {
    Map<String, CompletableFuture<Boolean>> results = new TreeMap<>();
    peers().forEach((id, channel) -> results.put(id, start(id, channel, true)));
    return results.entrySet().stream()
        .filter(result -> !result.getValue().join())
        .map(Map.Entry::getKey)
        .toList();
  }

  private CompletableFuture<Boolean> start(String id, Channel channel, boolean flush) {
    return CompletableFuture.supplyAsync(() -> copy(id, channel, flush), blocking);
  }

  private boolean copy(String id, Channel channel, boolean flush) {
    long startNs = System.nanoTime();
    try {
      for (boolean first = true; System.nanoTime() - startNs < CATCH_UP_NS; first = false) {
        PullAuditResponse response =
            MemberAuditGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_MS_MAX, TimeUnit.MILLISECONDS)
                .pull(
                    PullAuditRequest.newBuilder()
                        .putAllPositions(store.positions())
                        .setFlush(flush && first)
                        .build());
        if (response.getEntriesCount() > 0) {
          store.add(response.getEntriesList());
        }
        if (!response.getMore()) {
          return true;
        }
      }
    } catch (StatusRuntimeException | IOException e) {
      // Debug level suffices: unreachable servers and disk failures are reported elsewhere.
      LOG.debug("event=audit-copy-failed server={} reason=\"{}\"", id, e.getMessage());
    }
    return false;
  }

  private Map<String, Channel> peers() {
    return others.all().stream()
        .filter(server -> !server.address().isEmpty())
        .collect(
            Collectors.toMap(
                Group.Member::id, server -> others.channels().awake(server.address())));
  }
}
