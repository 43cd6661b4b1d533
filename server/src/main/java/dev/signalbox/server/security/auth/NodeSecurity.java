package dev.signalbox.server.security.auth;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Authority;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.CertifiedKey;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.wire.ClusterTrust;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's own security: its copy of the CA, its certificate, and whether it requires
 * credentials. These are on its disk, because it needs them before it can replay the log.
 */
public final class NodeSecurity {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);
  public static final String OWNER_ID = Caller.OWNER_TOKEN_ID;

  /**
   * What a server has once the cluster has a CA.
   *
   * @param owner the token in its data directory
   */
  record Certified(CertificateAuthority ca, CertifiedKey identity, Credential owner) {}

  private final ServerConfig config;
  private final NodeName self;
  private final TlsDirectory files;
  private final SecretSeal seal;
  private final ServerTls tls = new ServerTls();
  private volatile Optional<Certified> certified = Optional.empty();
  private volatile boolean enforced;

  public NodeSecurity(ServerConfig config, Path dataDir, String member, byte[] clusterKey)
      throws IOException {
    this.config = config;
    this.self = new NodeName(member, true);
    this.files = new TlsDirectory(dataDir);
    this.seal = new SecretSeal(clusterKey);
    this.enforced = files.enforced();
    load();
    if (enforced && certified.isEmpty()) {
      throw new CodedIOException(
          ErrorCode.TLS_INVALID_FILE,
          dataDir.resolve("tls")
              + " lacks the CA's key; copy ca.pem and ca.key from another server");
    }
  }

  /** Writes to a data directory what a state says about the CA. Idempotent. */
  public static void store(Authority authority, Path dataDir, byte[] clusterKey)
      throws IOException {
    store(authority, new TlsDirectory(dataDir), new SecretSeal(clusterKey));
  }

  private static void store(Authority authority, TlsDirectory files, SecretSeal seal)
      throws IOException {
    files.saveAuthority(
        authority.certificate(),
        seal.open(authority.sealedKey())
            .orElseThrow(
                () -> new IOException("the CA's key was encrypted with another server.key")));
    if (authority.enforced()) {
      files.enforce();
    }
  }

  Authority seal(CertificateAuthority ca) throws GeneralSecurityException {
    return new Authority(
        Pem.text(ca.certificate()), seal.seal("ca", Pem.text(ca.own().key())), false);
  }

  /** Adopts what the replicated state says, and renews this server's certificate when it is due. */
  synchronized void follow(AuthState state) throws IOException {
    Optional<Authority> authority = state.authority();
    if (authority.isPresent()
        && (certified.isEmpty() || (authority.get().enforced() && !enforced))) {
      store(authority.get(), files, seal);
      enforced |= authority.get().enforced();
      LOG.info("event=auth-changed enforced={}", enforced);
    }
    if (certified
        .map(own -> CertificateAuthority.isDue(own.identity().certificate(), Instant.now()))
        .orElse(authority.isPresent())) {
      load();
    }
  }

  private void load() throws IOException {
    try {
      Optional<CertificateAuthority> found = files.authority();
      if (found.isEmpty()) {
        return;
      }
      CertificateAuthority ca = found.get();
      CertifiedKey identity = ca.certify(self, files.keys(), HostNames.of(config), lifetime());
      tls.useIssued(identity);
      Credential owner =
          files
              .ownerToken()
              .orElseGet(
                  () ->
                      new Credential(
                          ClusterTrust.clusterOf(ca.certificate()),
                          OWNER_ID,
                          Tokens.randomHex(Credential.SECRET_BYTES)));
      // A client uses the file as soon as it exists.
      certified = Optional.of(new Certified(ca, identity, owner));
      if (files.ownerToken().isEmpty()) {
        files.saveOwnerToken(owner);
      }
      LOG.info(
          "event=certificate-issued expires={}", identity.certificate().getNotAfter().toInstant());
    } catch (GeneralSecurityException e) {
      throw new CodedIOException(
          ErrorCode.TLS_INVALID_FILE,
          "cannot use " + files.dataDir().resolve("tls") + ": " + e.getMessage(),
          e);
    }
  }

  public ServerTls tls() {
    return tls;
  }

  /** Whether the data directory says so. The replicated state may be a moment ahead. */
  public boolean enforced() {
    return enforced;
  }

  Optional<BootstrapDirectory> bootstrap() {
    return config.listen().tls().bootstrap();
  }

  NodeName self() {
    return self;
  }

  Duration lifetime() {
    return config.listen().tls().lifetime();
  }

  Optional<Certified> certified() {
    return certified;
  }
}
