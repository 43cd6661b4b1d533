package dev.signalbox.server.platform.tls;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The certificates that a server presents. They can be replaced while it runs. Thread-safe. */
public final class ServerTls {
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  private record Contexts(SslContext grpc, SSLContext http) {}

  private final Map<String, X509Certificate> certificates = new ConcurrentHashMap<>();
  private volatile @Nullable SslContext forNodes;
  private volatile @Nullable Contexts issued;
  private volatile @Nullable Contexts configured;

  /** Sets the certificate from the cluster's CA, which servers and workers always get. */
  public void useIssued(CertifiedKey identity, CertificateAuthority ca)
      throws IOException, GeneralSecurityException {
    forNodes =
        grpcBuilder(identity)
            .clientAuth(ClientAuth.OPTIONAL)
            .trustManager(new DeferredTrust())
            .build();
    CertifiedKey plain =
        new CertifiedKey(identity.key(), List.of(identity.certificate()))
            .followedBy(ca.own().chain());
    // A gRPC client trusts the CA named in its token, which may have been replaced since. The gRPC
    // chain therefore includes certificates that link to former CAs; the HTTPS chain does not.
    issued = contexts(plain.followedBy(ca.links()), plain);
    certificates.put("node", identity.certificate());
    certificates.put("ca", ca.own().firstToExpire());
  }

  /** Sets the operator's certificate, which user clients get instead of the cluster-issued one. */
  void useConfigured(CertifiedKey identity) throws IOException, GeneralSecurityException {
    configured = contexts(identity, identity);
    certificates.put("configured", identity.certificate());
  }

  /** The certificates in use, as {@code node}, {@code ca} and {@code configured}. */
  public Map<String, X509Certificate> certificates() {
    return Map.copyOf(certificates);
  }

  public boolean isOn() {
    return forUsers().isPresent();
  }

  /**
   * The context for a new gRPC connection; empty if there is no certificate for it.
   *
   * @param ofCluster whether the client has asked for {@link ClusterTrust#SERVER_NAME}
   */
  public Optional<SslContext> grpc(boolean ofCluster) {
    return ofCluster ? Optional.ofNullable(forNodes) : forUsers().map(Contexts::grpc);
  }

  /** Creates the engine for a new HTTPS connection. Requires {@link #isOn}. */
  public SSLEngine httpEngine() {
    SSLEngine engine = forUsers().orElseThrow().http().createSSLEngine();
    engine.setEnabledProtocols(PROTOCOLS.toArray(String[]::new));
    engine.setEnabledCipherSuites(
        Stream.of(engine.getEnabledCipherSuites())
            .filter(suite -> !suite.contains("_CBC_"))
            .toArray(String[]::new));
    return engine;
  }

  private Optional<Contexts> forUsers() {
    return Optional.ofNullable(configured).or(() -> Optional.ofNullable(issued));
  }

  private static Contexts contexts(CertifiedKey forGrpc, CertifiedKey forHttp)
      throws IOException, GeneralSecurityException {
    SSLContext http = SSLContext.getInstance("TLS");
    http.init(
        holding(forHttp, KeyManagerFactory.getInstance("SunX509")).getKeyManagers(),
        new TrustManager[0],
        null);
    // Without a trust manager the builder would load the system's certificates.
    return new Contexts(grpcBuilder(forGrpc).trustManager(new DeferredTrust()).build(), http);
  }

  private static SslContextBuilder grpcBuilder(CertifiedKey identity)
      throws IOException, GeneralSecurityException {
    var keys = new OpenSslCachingX509KeyManagerFactory(KeyManagerFactory.getInstance("SunX509"));
    return GrpcSslContexts.configure(SslContextBuilder.forServer(holding(identity, keys)))
        .protocols(PROTOCOLS);
  }

  private static KeyManagerFactory holding(CertifiedKey identity, KeyManagerFactory keys)
      throws IOException, GeneralSecurityException {
    // JKS needs no slow key derivation, and accepts chains in which former CAs follow the root.
    KeyStore store = KeyStore.getInstance("JKS");
    char[] noPassword = {};
    store.load(null, noPassword);
    store.setKeyEntry("key", identity.key(), noPassword, identity.chainArray());
    keys.init(store, noPassword);
    return keys;
  }
}
