package dev.signalbox.server;

import dev.signalbox.server.audit.AuditLog;
import dev.signalbox.server.auth.AuthStore;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.config.Network;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.operation.ClientAddresses;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.ratelimit.RateLimitService;
import dev.signalbox.server.ratelimit.RateLimiter;
import dev.signalbox.server.replica.ReplicatedState;
import dev.signalbox.server.runtime.Closing;
import dev.signalbox.server.runtime.Ticker;
import io.grpc.Channel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** Wires a server's audit log and rate limits. */
final class AuditParts {
  private static final long START_ROUND_MS = 200;

  private final AuthStore store;
  private final AuditLog log;
  private final RateLimiter limiter;

  AuditParts(
      ServerConfig config, AuditLog.Member member, ReplicatedState replica, Executor blocking) {
    List<Network> proxies = config.listen().trustedProxies();
    var addresses =
        new ClientAddresses(
            address ->
                !proxies.isEmpty() && proxies.stream().anyMatch(each -> each.contains(address)));
    store = new AuthStore(replica);
    log = new AuditLog(config.dataDir().resolve("audit"), member, store, addresses, blocking);
    limiter = new RateLimiter(store::now, addresses, System::nanoTime);
  }

  static AuditLog.Member member(String id, Group group, MemberChannels channels) {
    return new AuditLog.Member(
        id,
        () -> {
          Map<String, Channel> peers = new TreeMap<>();
          group
              .members()
              .except(id)
              .filter(peer -> !peer.address().isEmpty())
              .forEach(peer -> peers.put(peer.id(), channels.awake(peer.address())));
          return peers;
        });
  }

  /** Must precede the opening of the ports, so that the log is closed after them. */
  void attach(Listeners listeners, Ticker ticker, Closing closing) {
    listeners.dispatcher().observe(log.observer());
    listeners.dispatcher().observe(limiter);
    listeners.dispatcher().limit(limiter);
    listeners.metrics().add(log::metrics);
    listeners.metrics().add(limiter::metrics);
    closing.add("audit log", log);
    ticker.every(START_ROUND_MS, log::startIfEnabled);
    listeners.addHandlers(this::register);
  }

  private void register(OperationTable table) {
    log.register(table);
    new RateLimitService(store).register(table);
  }
}
