package dev.signalbox.server.datadir;

import dev.signalbox.api.members.v1.JoinResponse;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.server.cluster.Founding;
import dev.signalbox.server.cluster.JoiningServer;
import dev.signalbox.server.config.Address;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.tls.Pem;
import dev.signalbox.server.tls.TlsDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Checks that a server may use its data directory. A new one joins a cluster or founds one. */
public record ClusterEntry(ServerConfig config, DataDir dataDir, DataFormat format) {
  public void enter(Executor blocking) throws IOException {
    if (dataDir.worker().isPresent()) {
      throw new IOException(
          "SB-WORKER-409: "
              + dataDir.root()
              + " belongs to a worker; choose another --data-dir for the server");
    }
    Optional<String> condemned = dataDir.condemned();
    if (condemned.isPresent()) {
      throw new IOException(condemned.get());
    }
    if (!dataDir.isNew()) {
      return;
    }
    List<String> members = config.cluster().join().stream().map(Address::toString).toList();
    if (new TlsDirectory(dataDir.root()).enforced()
        && (members.isEmpty() || config.listen().tls().joinToken().isEmpty())) {
      throw new IOException(
          "SB-CLUSTER-410: "
              + dataDir.root()
              + " has begun to join a secured cluster; start with --join and --join-token, or choose a new --data-dir");
    }
    if (members.isEmpty()) {
      dataDir.founding(true);
      return;
    }
    String id = JoiningServer.newId("n");
    Optional<Credential> token = JoinToken.of(config);
    JoiningServer joining = new JoiningServer(members, token, blocking);
    Optional<JoinResponse> cluster =
        token.isPresent() ? joinSecured(joining, id) : find(joining, id);
    if (cluster.isEmpty()) {
      dataDir.mark(DataDir.FOUNDED_WITH_JOIN);
      return;
    }
    format.joins(cluster.get().getFirstFeatureLevel());
    dataDir.join(id, cluster.get().getKey().toByteArray());
  }

  private Optional<JoinResponse> joinSecured(JoiningServer joining, String id) throws IOException {
    TlsDirectory tls = new TlsDirectory(dataDir.root());
    try {
      JoinResponse cluster =
          joining.join(id, Pem.base64(tls.keys().getPublic()), answers -> false).orElseThrow();
      tls.saveAuthority(cluster.getCaCertificate(), cluster.getCaKey());
      tls.enforce();
      return Optional.of(cluster);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** Empty if this server is to found the cluster. */
  private Optional<JoinResponse> find(JoiningServer joining, String id) throws IOException {
    Address own = config.listen().grpc();
    if (config.cluster().join().size() < 2 || own.port() == 0 || own.orNext()) {
      // The list cannot name this server beside others.
      return joining.join(id, "", answers -> false);
    }
    try (Founding founding = new Founding(new InetSocketAddress(own.host(), own.port()))) {
      return joining.join(id, "", founding::founds);
    }
  }
}
