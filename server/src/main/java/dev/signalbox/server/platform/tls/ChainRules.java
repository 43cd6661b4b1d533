package dev.signalbox.server.platform.tls;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.wire.ClusterTrust;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.util.IPAddress;

/** What TLS clients require of a CA and its issuers. Errors have messages for users. */
final class ChainRules {
  private static final int CERT_SIGN_BIT = 5;
  private static final NodeName TRIAL = new NodeName("n1", true);

  private ChainRules() {}

  static void check(CertificateAuthority ca, Instant now) throws GeneralSecurityException {
    List<X509Certificate> chain = ca.own().chain();
    int below = 0;
    for (X509Certificate each : chain) {
      try {
        check(each, below, now);
      } catch (CertificateException e) {
        throw new CertificateException(name(each) + ": " + e.getMessage(), e);
      }
      below += each.getSubjectX500Principal().equals(each.getIssuerX500Principal()) ? 0 : 1;
    }
    // A trial certificate finds the remaining problems, such as weak algorithms.
    List<X509Certificate> path = new ArrayList<>(chain);
    var rules = new PKIXParameters(Set.of(new TrustAnchor(path.removeLast(), null)));
    rules.setRevocationEnabled(false);
    rules.setDate(Date.from(now));
    path.addFirst(
        ca.issue(
            TRIAL, CertificateAuthority.newKeys().getPublic(), List.of(), now, Duration.ofDays(1)));
    try {
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), rules);
    } catch (CertPathValidatorException e) {
      throw new CertificateException(
          "Java clients would reject %s: %s%s"
              .formatted(
                  e.getIndex() > 0 ? name(path.get(e.getIndex())) : "its certificates",
                  e.getMessage(),
                  e.getReason() == PKIXReason.INVALID_NAME
                      ? "; they treat a common name without spaces as a host name"
                      : ""),
          e);
    }
  }

  /** Checks a CA's dates and constraints. For a root, OpenSSL and Go do so, but not the JDK. */
  private static void check(X509Certificate ca, int casBelow, Instant now)
      throws CertificateException {
    ClusterTrust.checkDates(ca, now);
    // An X.509 v1 root has no extensions to check.
    if (ca.getVersion() > 1 && (!isCa(ca) || ca.getBasicConstraints() < casBelow)) {
      throw new CertificateException(
          "its path length or key usage does not allow the CAs below it");
    }
    if (ca.hasUnsupportedCriticalExtension()) {
      throw new CertificateException("it has an unknown critical extension");
    }
    List<String> purposes = ca.getExtendedKeyUsage();
    if (purposes != null && !purposes.contains(KeyPurposeId.id_kp_serverAuth.getId())) {
      throw new CertificateException("its extended key usage lacks serverAuth");
    }
    if (!permits(ca, host(ClusterTrust.SERVER_NAME))) {
      throw new CertificateException(
          "its name constraints forbid DNS:%s, which is in every server's certificate. Permit that name, or use a generated CA and set tls.cert"
              .formatted(ClusterTrust.SERVER_NAME));
    }
    if (!permits(ca, new GeneralName(X500Name.getInstance(TRIAL.principal().getEncoded())))) {
      throw new CertificateException(
          "its name constraints forbid subjects such as " + TRIAL.principal().getName());
    }
  }

  static boolean isCa(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return certificate.getBasicConstraints() >= 0 && (usage == null || usage[CERT_SIGN_BIT]);
  }

  static boolean permits(X509Certificate ca, GeneralName name) {
    byte[] extension = ca.getExtensionValue(Extension.nameConstraints.getId());
    if (extension == null) {
      return true;
    }
    var constraints =
        NameConstraints.getInstance(ASN1OctetString.getInstance(extension).getOctets());
    var validator = new PKIXNameConstraintValidator();
    if (constraints.getPermittedSubtrees() != null) {
      validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
    }
    if (constraints.getExcludedSubtrees() != null) {
      Stream.of(constraints.getExcludedSubtrees()).forEach(validator::addExcludedSubtree);
    }
    try {
      validator.checkPermitted(name);
      validator.checkExcluded(name);
      return true;
    } catch (NameConstraintValidatorException forbidden) {
      return false;
    }
  }

  static GeneralName host(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  static String name(X509Certificate certificate) {
    return Quoting.quote(certificate.getSubjectX500Principal().getName());
  }
}
