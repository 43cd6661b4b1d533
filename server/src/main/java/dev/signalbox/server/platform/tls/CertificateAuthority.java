package dev.signalbox.server.platform.tls;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.wire.ClusterTrust;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** The cluster's CA, which issues the certificates of servers and workers. */
public record CertificateAuthority(CertifiedKey own) {
  private static final Duration LIFETIME = Duration.ofDays(20 * 365);

  /** Certificates are valid from a little earlier, because clocks differ. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;
  private static final int CERT_SIGN_BIT = 5;

  public static CertificateAuthority generate(Instant now) throws GeneralSecurityException {
    KeyPair keys = newKeys();
    var name =
        new X500Principal("CN=Signalbox CA " + Credential.clusterOf(keys.getPublic().getEncoded()));
    try {
      var builder =
          builder(name, name, keys.getPublic(), now, LIFETIME)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
      return new CertificateAuthority(
          new CertifiedKey(
              keys.getPrivate(), List.of(sign(builder, "SHA256withECDSA", keys.getPrivate()))));
    } catch (IOException e) {
      throw new CertificateException(e);
    }
  }

  /** Reads a CA from PEM texts. Further certificates after its own are ignored. */
  public static CertificateAuthority parse(String certificate, String key)
      throws GeneralSecurityException {
    CertifiedKey pair = CertifiedKey.parse(certificate, key);
    boolean[] usage = pair.certificate().getKeyUsage();
    if (pair.certificate().getBasicConstraints() < 0 || (usage != null && !usage[CERT_SIGN_BIT])) {
      throw new CertificateException("the certificate is not that of a CA");
    }
    return new CertificateAuthority(new CertifiedKey(pair.key(), List.of(pair.certificate())));
  }

  public static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  public X509Certificate certificate() {
    return own.certificate();
  }

  /**
   * Issues a node's certificate.
   *
   * @param hosts names and IP addresses of a server; ignored for a worker
   */
  public X509Certificate issue(
      NodeName node, PublicKey key, Collection<String> hosts, Instant now, Duration lifetime)
      throws GeneralSecurityException {
    var client = KeyPurposeId.id_kp_clientAuth;
    try {
      var builder =
          builder(certificate().getSubjectX500Principal(), node.principal(), key, now, lifetime)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.authorityKeyIdentifier, false, authorityKeyId())
              .addExtension(
                  Extension.extendedKeyUsage,
                  false,
                  node.server()
                      ? new ExtendedKeyUsage(
                          new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, client})
                      : new ExtendedKeyUsage(client));
      if (node.server()) {
        builder.addExtension(Extension.subjectAlternativeName, false, names(hosts));
      }
      return sign(builder, own.signatureAlgorithm(), own.key());
    } catch (IOException e) {
      throw new CertificateException(e);
    }
  }

  /** Issues a certificate, valid from now, to a node whose keys are at hand. */
  public CertifiedKey certify(
      NodeName node, KeyPair keys, Collection<String> hosts, Duration lifetime)
      throws GeneralSecurityException {
    X509Certificate issued = issue(node, keys.getPublic(), hosts, Instant.now(), lifetime);
    return new CertifiedKey(keys.getPrivate(), List.of(issued, certificate()));
  }

  /** Whether two thirds of a certificate's lifetime have passed, or the clock was set back. */
  public static boolean isDue(X509Certificate certificate, Instant now) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    return now.isBefore(from)
        || now.isAfter(until.minus(Duration.between(from.plus(BACKDATED), until).dividedBy(3)));
  }

  private AuthorityKeyIdentifier authorityKeyId() throws GeneralSecurityException, IOException {
    byte[] stated = certificate().getExtensionValue(Extension.subjectKeyIdentifier.getId());
    return stated == null
        ? new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate().getPublicKey())
        : new AuthorityKeyIdentifier(
            SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(stated))
                .getKeyIdentifier());
  }

  private static GeneralNames names(Collection<String> hosts) {
    return new GeneralNames(
        Stream.concat(Stream.of(ClusterTrust.SERVER_NAME), hosts.stream())
            .map(
                host ->
                    new GeneralName(
                        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new));
  }

  private static X509v3CertificateBuilder builder(
      X500Principal issuer, X500Principal subject, PublicKey key, Instant now, Duration lifetime)
      throws GeneralSecurityException, IOException {
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    return new JcaX509v3CertificateBuilder(
            issuer,
            serial,
            Date.from(now.minus(BACKDATED)),
            Date.from(now.plus(lifetime)),
            subject,
            key)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
  }

  private static X509Certificate sign(
      X509v3CertificateBuilder builder, String algorithm, PrivateKey key)
      throws CertificateException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
    } catch (OperatorCreationException e) {
      throw new CertificateException(e);
    }
  }
}
