package dev.signalbox.wire;

import dev.signalbox.core.auth.Credential;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a server for a client that knows its cluster, from a token or from the CA. A server's
 * certificate from that CA is accepted at any address. Other certificates go to a fallback.
 */
public final class ClusterTrust extends X509ExtendedTrustManager {
  /**
   * A name in every server's certificate. A client that asks for it gets the cluster's certificate.
   */
  public static final String SERVER_NAME = "cluster.signalbox.internal";

  /** In a data directory: the token of whoever owns the directory. */
  public static final String OWNER_TOKEN = "tls/owner.token";

  private static final int DNS_NAME = 2;

  private final String cluster;
  private final Verifier other;
  private final Verifier own;

  /** Checks a certificate chain, the server's own certificate first. */
  public interface Verifier {
    void check(X509Certificate[] chain, String authType, SSLEngine engine)
        throws CertificateException;
  }

  /**
   * Trusts one cluster.
   *
   * @param cluster see {@link Credential#cluster}
   * @param other decides about a certificate that is not from the cluster's CA
   * @param own may still reject a valid certificate of one of the cluster's servers
   */
  public ClusterTrust(String cluster, Verifier other, Verifier own) {
    this.own = own;
    this.cluster = cluster;
    this.other = other;
  }

  public static String clusterOf(X509Certificate ca) {
    return Credential.clusterOf(ca.getPublicKey().getEncoded());
  }

  /** Whether its issuer has made this certificate for a server, and not for a worker. */
  public static boolean isForServer(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names != null && names.contains(List.of(DNS_NAME, SERVER_NAME));
  }

  /** Rejects a certificate outside its validity period, with a message for users. */
  public static void checkDates(X509Certificate certificate, Instant now)
      throws CertificateException {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw new CertificateException("the certificate expired at " + until);
    }
    if (now.isBefore(from)) {
      throw new CertificateException(
          "the certificate is not valid before " + from + "; check the clocks");
    }
  }

  public static void checkSignature(X509Certificate certificate, X509Certificate ca)
      throws CertificateException {
    try {
      certificate.verify(ca.getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new CertificateException(
          "the certificate is forged: the cluster's CA did not sign it", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (chain.length < 2 || !clusterOf(chain[1]).equals(cluster)) {
      other.check(chain, authType, engine);
      return;
    }
    checkSignature(chain[0], chain[1]);
    if (isForServer(chain[0])) {
      checkDates(chain[0], Instant.now());
      own.check(chain, authType, engine);
    } else {
      // An organization's own CA may also have issued a proxy's certificate.
      other.check(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw unsupported();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw unsupported();
  }

  private static CertificateException unsupported() {
    return new CertificateException("only gRPC clients use this trust manager");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  /** The reason for which a handshake has rejected the server's certificate, if it has. */
  public static Optional<String> rejection(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return Optional.of(String.valueOf(cause.getMessage()));
      }
    }
    return Optional.empty();
  }
}
