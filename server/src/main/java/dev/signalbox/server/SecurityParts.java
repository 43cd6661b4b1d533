package dev.signalbox.server;

import dev.signalbox.server.access.SqlFlowJobIds;
import dev.signalbox.server.auth.AuthService;
import dev.signalbox.server.auth.AuthStore;
import dev.signalbox.server.auth.ClusterAuthenticator;
import dev.signalbox.server.auth.JoinCalls;
import dev.signalbox.server.auth.NodeCheck;
import dev.signalbox.server.auth.NodeSecurity;
import dev.signalbox.server.auth.SecurityRounds;
import dev.signalbox.server.auth.TokenService;
import dev.signalbox.server.auth.Tokens;
import dev.signalbox.server.cluster.Cluster;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.datadir.DataDir;
import dev.signalbox.server.keys.KeyRotation;
import dev.signalbox.server.keys.SecretKeys;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.operation.Authenticator;
import dev.signalbox.server.operation.Dispatcher;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.replica.ReplicatedState;
import dev.signalbox.server.runtime.Closing;
import dev.signalbox.server.runtime.Ticker;
import dev.signalbox.server.sso.SsoService;
import dev.signalbox.server.tls.CertificateFiles;
import dev.signalbox.server.tls.ServerTls;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires a server's TLS and authentication. */
final class SecurityParts {
  private static final Logger LOG = LoggerFactory.getLogger(SecurityParts.class);
  private static final long ROUND_MS = 200;
  private static final long FILES_ROUND_MS = 2_000;

  private final ServerConfig config;
  private final boolean local;
  private final byte[] key;
  private final NodeSecurity node;
  private final SecretKeys secretKeys;
  private final String member;
  private final Optional<CertificateFiles> files;

  /** Loads the certificates, which the ports need before there is any state. */
  SecurityParts(ServerConfig config, DataDir dataDir, boolean local) throws IOException {
    this.config = config;
    this.local = local;
    this.key = dataDir.key();
    this.node = new NodeSecurity(config, dataDir.root(), dataDir.member(), key);
    this.secretKeys = new SecretKeys(key, dataDir.root());
    this.member = dataDir.member();
    this.files =
        config
            .listen()
            .tls()
            .files()
            .map(pair -> new CertificateFiles(pair.certificate(), pair.key(), node.tls()));
    if (files.isPresent()) {
      files.get().load();
    }
  }

  SecretKeys secretKeys() {
    return secretKeys;
  }

  ServerTls tls() {
    return node.tls();
  }

  /** Must precede the first call to another server. */
  Connected connect(ReplicatedState replica, Cluster cluster, Group group, MemberChannels channels)
      throws IOException {
    var nodes =
        new NodeCheck(new AuthStore(replica), node, () -> group.leader().map(Group.Member::id));
    var rounds = new SecurityRounds(nodes, group, channels);
    if (node.enforced()) {
      rounds.follow();
    }
    secretKeys.follow(nodes.store()::now);
    var rotation = new KeyRotation(secretKeys, nodes.store(), group, member);
    return new Connected(cluster, nodes, rounds, rotation);
  }

  /** The parts that need the replicated state. */
  final class Connected {
    private final Cluster cluster;
    private final NodeCheck nodes;
    private final SecurityRounds rounds;
    private final KeyRotation rotation;

    private Connected(
        Cluster cluster, NodeCheck nodes, SecurityRounds rounds, KeyRotation rotation) {
      this.rotation = rotation;
      this.cluster = cluster;
      this.nodes = nodes;
      this.rounds = rounds;
    }

    Authenticator authenticator() {
      var rules =
          new ClusterAuthenticator.Rules(
              local && !config.listen().trusted() && config.listen().grpc().isLoopback(),
              config.listen().tls().required());
      return new ClusterAuthenticator(nodes, rules, key, cluster::deniedTo);
    }

    SqlFlowJobIds sqlFlowJobIds() {
      return new SqlFlowJobIds(key);
    }

    void register(OperationTable table) {
      new AuthService(nodes.store(), node).register(table);
      new TokenService(new Tokens(nodes.store())).register(table);
      new SsoService(nodes.store(), key, config.listen().publicUrl()).register(table);
      new JoinCalls(cluster, nodes.store(), node, key, rotation::share).register(table);
      rotation.register(table);
    }

    /** Runs during the replay too, because the cluster may have been secured in the meantime. */
    void start(Dispatcher dispatcher, Closing closing, Consumer<Throwable> stop) {
      // Ending lapsed calls must not wait for another server, so there are two threads.
      Ticker own = new Ticker("signalbox-security");
      Ticker registration = new Ticker("signalbox-registration");
      closing.add("security", own);
      closing.add("registration", registration);
      own.every(ROUND_MS, rounds::follow);
      own.every(ROUND_MS, dispatcher::endLapsed);
      files.ifPresent(watched -> own.every(FILES_ROUND_MS, watched::reload));
      registration.every(ROUND_MS, rotation::round);
      registration.every(
          ROUND_MS, () -> rounds.register().map(IllegalStateException::new).ifPresent(stop));
    }

    /** Called once the log is replayed, before users are let in. */
    void replayed() throws IOException {
      rounds.completeBootstrap();
      rounds.follow();
      if (!local && !node.enforced()) {
        LOG.warn(
            "event=no-authentication risk=\"{} can run commands as this server's user\" fix=\"signalbox auth init\"",
            config.listen().grpc().isLoopback() && config.listen().http().isLoopback()
                ? "every user of this machine"
                : "anyone who can reach a port");
      }
    }
  }
}
