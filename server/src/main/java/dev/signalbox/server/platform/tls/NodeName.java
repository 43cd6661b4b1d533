package dev.signalbox.server.platform.tls;

import dev.signalbox.wire.ClusterTrust;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/** The subject of a server's or worker's certificate. */
public record NodeName(String id, boolean server) {
  private static final Pattern SUBJECT =
      Pattern.compile("CN=([a-z0-9]{1,32}),OU=signalbox-(server|worker)");

  /** Verifies a node's certificate. Errors have messages for users. */
  public static NodeName verify(X509Certificate certificate, X509Certificate ca, Instant now)
      throws CertificateException {
    if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
      throw new CertificateException(
          "the certificate was issued by another cluster's CA, or by a retired one");
    }
    ClusterTrust.checkSignature(certificate, ca);
    ClusterTrust.checkDates(certificate, now);
    return of(certificate);
  }

  static NodeName of(X509Certificate certificate) throws CertificateException {
    Matcher subject = SUBJECT.matcher(certificate.getSubjectX500Principal().getName());
    if (!subject.matches()) {
      throw new CertificateException("the certificate is not that of a server or worker");
    }
    return new NodeName(subject.group(1), subject.group(2).equals("server"));
  }

  /** Server ids start with n and worker ids with w, so that the two cannot collide. */
  public boolean isValid() {
    return id.matches((server ? "n" : "w") + "[a-z0-9]{1,31}");
  }

  X500Principal principal() {
    return new X500Principal("CN=" + id + ",OU=signalbox-" + (server ? "server" : "worker"));
  }

  /** Returns a name for messages, such as "worker w4k2xp". */
  @Override
  public String toString() {
    return (server ? "server " : "worker ") + id;
  }
}
