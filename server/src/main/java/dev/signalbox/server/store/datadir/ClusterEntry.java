package dev.signalbox.server.store.datadir;

import dev.signalbox.api.members.v1.JoinResponse;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.cluster.Founding;
import dev.signalbox.server.cluster.JoinToken;
import dev.signalbox.server.cluster.JoiningServer;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.AdvertisedAddress;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.config.TlsConfig;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.platform.tls.TlsDirectory;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Checks that a server may use its data directory. A new one joins a cluster or founds one. */
public record ClusterEntry(ServerConfig config, DataDir dataDir, DataFormat format) {
  public void enter(Executor blocking) throws IOException {
    if (dataDir.worker().isPresent()) {
      throw new CodedIOException(
          ErrorCode.WORKER_WRONG_DATA_DIR,
          dataDir.root() + " belongs to a worker; choose another --data-dir for the server");
    }
    Optional<String> condemned = dataDir.condemned();
    if (condemned.isPresent()) {
      throw new IOException(condemned.get());
    }
    Optional<String> unreachable = AdvertisedAddress.problem(config);
    if (unreachable.isPresent()) {
      throw new IOException(unreachable.get());
    }
    Optional<BootstrapDirectory> bootstrap = config.listen().tls().bootstrap();
    try {
      if (bootstrap.isPresent()) {
        check(bootstrap.get());
      }
      if (dataDir.isNew()) {
        enterNew(bootstrap, blocking);
      }
    } catch (GeneralSecurityException e) {
      throw new CodedIOException(
          ErrorCode.TLS_INVALID_FILE,
          "cannot use " + dataDir.root().resolve("tls") + ": " + e.getMessage(),
          e);
    }
  }

  /** With a bootstrap directory, existing data must belong to a secured cluster with its CA. */
  private void check(BootstrapDirectory bootstrap) throws IOException, GeneralSecurityException {
    bootstrap.checkSecrets();
    String wanted = bootstrap.authority().id();
    if (dataDir.isNew()) {
      return;
    }
    if (!tls().enforced()) {
      throw new CodedIOException(
          ErrorCode.CLUSTER_ALREADY_FOUNDED,
          "%s belongs to a cluster that is not secured, and bootstrap secures only new clusters. If it has nothing that you need, empty it. Otherwise omit bootstrap, and run: signalbox auth init"
              .formatted(dataDir.root()));
    }
    if (tls().authority().filter(own -> !own.trustedIds().contains(wanted)).isPresent()) {
      throw new CodedIOException(
          ErrorCode.CLUSTER_ALREADY_FOUNDED,
          "%s belongs to a cluster with another CA than that in %s. To use this data, replace ca.crt and ca.key there with tls/ca.pem and tls/ca.key from the data directory"
              .formatted(dataDir.root(), bootstrap.path()));
    }
  }

  private void enterNew(Optional<BootstrapDirectory> bootstrap, Executor blocking)
      throws IOException, GeneralSecurityException {
    List<String> members = config.cluster().join().stream().map(Address::toString).toList();
    if (tls().enforced()
        && bootstrap.isEmpty()
        && (members.isEmpty() || config.listen().tls().joinToken().isEmpty())) {
      throw new CodedIOException(
          ErrorCode.CLUSTER_ALREADY_FOUNDED,
          dataDir.root()
              + " has begun to join a secured cluster; start with --join and --join-token, or choose a new --data-dir");
    }
    if (members.isEmpty()) {
      found(bootstrap);
      dataDir.founding(true);
      return;
    }
    String id = JoiningServer.newId("n");
    Optional<Credential> token = JoinToken.of(config, BootstrapDirectory.Joiner.SERVER);
    JoiningServer joining =
        new JoiningServer(members, token, blocking).withoutDeadline(bootstrap.isPresent());
    String publicKey = token.isPresent() ? Pem.base64(tls().keys().getPublic()) : "";
    Optional<JoinResponse> cluster;
    if (mayFound()) {
      Address own = config.listen().grpc();
      var address = new InetSocketAddress(own.host(), own.port());
      try (Founding founding = new Founding(address, foundingTls(bootstrap, id))) {
        cluster = joining.join(id, publicKey, founding::founds);
      }
    } else {
      cluster = joining.join(id, publicKey, answers -> false);
    }
    if (cluster.isEmpty()) {
      found(bootstrap);
      dataDir.mark(DataDir.FOUNDED_WITH_JOIN);
      return;
    }
    if (token.isPresent()) {
      secure(cluster.get().getCaCertificate(), cluster.get().getCaKey());
    }
    format.joins(cluster.get().getFirstFeatureLevel());
    dataDir.join(id, cluster.get().getKey().toByteArray());
  }

  /**
   * Founding needs a join list that could include this server, and no join token, which would prove
   * that a cluster exists.
   */
  private boolean mayFound() {
    Address own = config.listen().grpc();
    TlsConfig tls = config.listen().tls();
    return tls.joinToken().isEmpty()
        && (config.cluster().join().size() > 1 || tls.bootstrap().isPresent())
        && own.port() != 0
        && !own.orNext();
  }

  private Optional<SslContext> foundingTls(Optional<BootstrapDirectory> bootstrap, String id)
      throws IOException, GeneralSecurityException {
    if (bootstrap.isEmpty()) {
      return Optional.empty();
    }
    ServerTls server = new ServerTls();
    // Use a long lifetime: this certificate is not renewed, and peers may start much later.
    Duration lifetime = Duration.ofDays(365);
    CertificateAuthority ca = bootstrap.get().authority();
    server.useIssued(ca.certify(new NodeName(id, true), tls().keys(), List.of(), lifetime), ca);
    return server.grpc(true);
  }

  private void found(Optional<BootstrapDirectory> bootstrap)
      throws IOException, GeneralSecurityException {
    if (bootstrap.isPresent()) {
      CertificateAuthority ca = bootstrap.get().founding();
      secure(ca.text(), Pem.text(ca.own().key()));
    }
  }

  private void secure(String caCertificate, String caKey) throws IOException {
    tls().saveAuthority(caCertificate, caKey);
    tls().enforce();
  }

  private TlsDirectory tls() {
    return new TlsDirectory(dataDir.root());
  }
}
