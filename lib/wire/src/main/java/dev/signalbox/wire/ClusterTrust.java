package dev.signalbox.wire;

import dev.signalbox.core.auth.Credential;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a server's TLS certificate against the cluster's CA, which the client knows from a token
 * or a CA certificate. A certificate from that CA or a successor is accepted for any host name.
 * Other certificates go to a fallback verifier.
 */
public final class ClusterTrust extends X509ExtendedTrustManager {
  /** A DNS name in every server certificate. Requesting it by SNI selects that certificate. */
  public static final String SERVER_NAME = "cluster.signalbox.internal";

  /** The path of the owner's API token, relative to the data directory. */
  public static final String OWNER_TOKEN = "tls/owner.token";

  /** The DNS name of a link certificate, in which a replaced CA signs its successor's key. */
  public static final String LINK_NAME = "successor.signalbox.internal";

  private static final int DNS_NAME = 2;

  private final Set<String> clusters;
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
    this(Set.of(cluster), other, own);
  }

  /** Trusts a cluster by any of its present and former CAs. */
  public ClusterTrust(Set<String> clusters, Verifier other, Verifier own) {
    this.own = own;
    this.clusters = Set.copyOf(clusters);
    this.other = other;
  }

  public static String clusterOf(X509Certificate ca) {
    return Credential.clusterOf(ca.getPublicKey().getEncoded());
  }

  /** Whether the certificate was issued for a server rather than a worker. */
  public static boolean isForServer(X509Certificate certificate) throws CertificateException {
    return hasName(certificate, SERVER_NAME);
  }

  /** Whether this is a {@link #LINK_NAME link} to a successor CA, not just a subordinate CA. */
  public static boolean isLink(X509Certificate certificate) throws CertificateException {
    return certificate.getBasicConstraints() >= 0 && hasName(certificate, LINK_NAME);
  }

  private static boolean hasName(X509Certificate certificate, String name)
      throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names != null && names.contains(List.of(DNS_NAME, name));
  }

  /**
   * Whether one of these CAs has signed the first certificate, directly or through successor CAs.
   *
   * @throws CertificateException if the chain names such a CA but fails verification
   */
  public static boolean isIssuedBy(Set<String> clusters, List<X509Certificate> chain)
      throws CertificateException {
    if (chain.size() > 1 && clusters.contains(clusterOf(chain.get(1)))) {
      checkSignature(chain.getFirst(), chain.get(1));
      return true;
    }
    List<X509Certificate> path = new ArrayList<>(List.of(chain.getFirst()));
    for (X509Certificate each : chain.subList(1, chain.size())) {
      if (isLink(each)) {
        path.add(each);
        if (clusters.contains(clusterOf(each))) {
          for (int at = 1; at < path.size(); at++) {
            checkSignature(path.get(at - 1), path.get(at));
          }
          return true;
        }
      }
    }
    return false;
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
    if (isIssuedBy(clusters, List.of(chain)) && isForServer(chain[0])) {
      checkDates(chain[0], Instant.now());
      own.check(chain, authType, engine);
    } else {
      // This includes a proxy's certificate from the same CA, if that is the organization's CA.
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
