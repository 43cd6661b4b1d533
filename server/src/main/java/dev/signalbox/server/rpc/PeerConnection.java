package dev.signalbox.server.rpc;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A client's TCP connection, with cached results of checks on it. Thread-safe. */
public final class PeerConnection {
  private final InetSocketAddress remote;
  private final InetSocketAddress local;
  private final @Nullable SSLSession tls;
  private final Map<Class<?>, Object> facts = new ConcurrentHashMap<>(2);

  public PeerConnection(
      InetSocketAddress remote, InetSocketAddress local, @Nullable SSLSession tls) {
    this.remote = remote;
    this.local = local;
    this.tls = tls;
  }

  public InetSocketAddress remote() {
    return remote;
  }

  public InetSocketAddress local() {
    return local;
  }

  public boolean encrypted() {
    return tls != null;
  }

  /** The client's certificate. The client has its private key, but nothing else is verified yet. */
  public Optional<X509Certificate> certificate() {
    return chain().stream().findFirst();
  }

  /** The certificate chain that the client has sent; empty if there is none. */
  public List<X509Certificate> chain() {
    try {
      return tls == null
          ? List.of()
          : Stream.of(tls.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException none) {
      return List.of();
    }
  }

  /** The result of a check that is needed once per connection, if it has been made. */
  public <T> Optional<T> known(Class<T> type) {
    return Optional.ofNullable(type.cast(facts.get(type)));
  }

  public <T> T remember(T fact) {
    facts.put(fact.getClass(), fact);
    return fact;
  }
}
