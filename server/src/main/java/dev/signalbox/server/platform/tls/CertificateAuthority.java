package dev.signalbox.server.platform.tls;

import dev.signalbox.core.auth.Authority;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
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
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The cluster's CA, which issues the certificates of servers and workers.
 *
 * @param own its key and certificate, with the certificates of its issuers
 * @param links a chain from its key through those of the former CAs, each signed by the next; empty
 *     unless a former CA is still trusted
 * @param version see {@link Authority#version}
 */
public record CertificateAuthority(CertifiedKey own, List<X509Certificate> links, int version) {
  /** The maximum length of a certificate chain. Java's TLS clients reject a longer one. */
  private static final int CHAIN_MAX = 10;

  private static final Duration LIFETIME = Duration.ofDays(20 * 365);

  /** How far certificates are backdated, to tolerate clock skew. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;

  public CertificateAuthority {
    links = List.copyOf(links);
  }

  public CertificateAuthority(CertifiedKey own) {
    this(own, List.of(), 0);
  }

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

  /** Reads a CA as it is stored; see {@link #text}. */
  public static CertificateAuthority parse(String certificates, String key)
      throws GeneralSecurityException {
    List<X509Certificate> chain = new ArrayList<>();
    List<X509Certificate> links = new ArrayList<>();
    for (X509Certificate each : Pem.certificates(certificates)) {
      (ClusterTrust.isLink(each) ? links : chain).add(each);
    }
    CertifiedKey pair = CertifiedKey.of(Pem.privateKey(key), chain);
    if (!ChainRules.isCa(pair.certificate())) {
      throw new CertificateException("the certificate is not that of a CA");
    }
    return new CertificateAuthority(pair, links, Authority.versionIn(certificates));
  }

  /** Reads an operator's CA, and rejects it if clients would reject its certificates. */
  public static CertificateAuthority supplied(String certificates, String key, Instant now)
      throws GeneralSecurityException {
    CertifiedKey pair = parse(certificates, key).own();
    for (X509Certificate each : Pem.certificates(certificates)) {
      if (!pair.chain().contains(each) && !ClusterTrust.isLink(each)) {
        throw new CertificateException(
            "%s is not in the CA's chain; remove it, or add the missing issuer"
                .formatted(ChainRules.name(each)));
      }
    }
    var ca = new CertificateAuthority(pair);
    ChainRules.check(ca, now);
    return ca;
  }

  /** The stored form of the CA's version and certificates, without the private key. */
  public String text() throws CertificateException {
    return Authority.withVersion(version, Pem.text(own.followedBy(links).chain()));
  }

  /** This CA's id, by which tokens identify their cluster; see {@link Credential#cluster}. */
  public String id() {
    return ClusterTrust.clusterOf(certificate());
  }

  /** This CA's id, followed by those of the former CAs that are still trusted. */
  public Set<String> trustedIds() {
    return nodeChain().stream()
        .map(ClusterTrust::clusterOf)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** The CA certificates that a server or worker presents after its own within the cluster. */
  public List<X509Certificate> nodeChain() {
    return links.isEmpty() ? List.of(certificate()) : links;
  }

  public boolean isExpired(Instant now) {
    return now.isAfter(certificate().getNotAfter().toInstant());
  }

  /**
   * Verifies a server's or worker's chain. Its issuer may be a former CA, or a successor that this
   * server does not know yet.
   */
  public NodeName verify(List<X509Certificate> chain, Instant now) throws CertificateException {
    return NodeName.verify(
        chain.getFirst(),
        ClusterTrust.isIssuedBy(trustedIds(), chain) ? chain.get(1) : certificate(),
        now);
  }

  /** Renews this CA if the other has the same key, and otherwise replaces it. Idempotent. */
  public CertificateAuthority changeTo(CertificateAuthority next, Instant now)
      throws GeneralSecurityException, IOException {
    if (next.own.chain().equals(own.chain())) {
      return this;
    }
    List<X509Certificate> all = new ArrayList<>(links);
    if (!next.id().equals(id())) {
      if (all.isEmpty()) {
        all.add(link(this, now));
      }
      all.addFirst(link(next, now));
    } else if (!next.subject().equals(subject()) || !Arrays.equals(next.keyId(), keyId())) {
      throw new CertificateException(
          "a renewed certificate must keep the subject %s and its key identifier"
              .formatted(ChainRules.name(certificate())));
    }
    if (1 + next.own.chain().size() + all.size() > CHAIN_MAX) {
      throw new CertificateException(
          "too many former CAs are still trusted; first run: signalbox auth ca retire");
    }
    return new CertificateAuthority(next.own, all, version + 1);
  }

  /** Returns a copy that no longer trusts the former CAs. */
  public CertificateAuthority retired() {
    return links.isEmpty() ? this : new CertificateAuthority(own, List.of(), version + 1);
  }

  /** A copy of a self-signed certificate, with new dates. */
  public X509Certificate extended(Instant now) throws GeneralSecurityException, IOException {
    if (!CertifiedKey.hasIssued(certificate(), certificate())) {
      throw new CertificateException(
          "only its issuer can renew it; give the new certificate with --ca-cert");
    }
    var builder = copyOf(this, now);
    var old = new JcaX509CertificateHolder(certificate()).getExtensions();
    for (ASN1ObjectIdentifier id : old.getExtensionOIDs()) {
      if (!builder.hasExtension(id)) {
        builder.addExtension(old.getExtension(id));
      }
    }
    return sign(builder, own.signatureAlgorithm(), own.key());
  }

  /** Signs a successor's key. An expired CA may too, because that is how it is replaced. */
  private X509Certificate link(CertificateAuthority to, Instant now)
      throws GeneralSecurityException, IOException {
    var builder =
        copyOf(to, now)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign))
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(ChainRules.host(ClusterTrust.LINK_NAME)));
    return sign(builder, own.signatureAlgorithm(), own.key());
  }

  private X509v3CertificateBuilder copyOf(CertificateAuthority other, Instant now)
      throws GeneralSecurityException, IOException {
    return builder(subject(), other.subject(), other.certificate().getPublicKey(), now, LIFETIME)
        .replaceExtension(
            Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(other.keyId()))
        .addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId()));
  }

  private X500Principal subject() {
    return certificate().getSubjectX500Principal();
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
   * @param hosts names and IP addresses of a server; ignored for a worker. Those that the CA's name
   *     constraints forbid are left out
   */
  public X509Certificate issue(
      NodeName node, PublicKey key, Collection<String> hosts, Instant now, Duration lifetime)
      throws GeneralSecurityException {
    if (isExpired(now)) {
      throw new CertificateException(
          "the cluster's CA expired at " + certificate().getNotAfter().toInstant());
    }
    var client = KeyPurposeId.id_kp_clientAuth;
    try {
      var builder =
          builder(subject(), node.principal(), key, now, lifetime)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId()))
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

  /** Issues a certificate, valid from now, and pairs it with the given private key. */
  public CertifiedKey certify(
      NodeName node, KeyPair keys, Collection<String> hosts, Duration lifetime)
      throws GeneralSecurityException {
    X509Certificate issued = issue(node, keys.getPublic(), hosts, Instant.now(), lifetime);
    return new CertifiedKey(keys.getPrivate(), List.of(issued)).followedBy(nodeChain());
  }

  /** Whether two thirds of a certificate's lifetime have passed, or the clock was set back. */
  public static boolean isDue(X509Certificate certificate, Instant now) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    return now.isBefore(from)
        || now.isAfter(until.minus(Duration.between(from.plus(BACKDATED), until).dividedBy(3)));
  }

  private byte[] keyId() throws GeneralSecurityException, IOException {
    byte[] stated = certificate().getExtensionValue(Extension.subjectKeyIdentifier.getId());
    return (stated == null
            ? new JcaX509ExtensionUtils().createSubjectKeyIdentifier(certificate().getPublicKey())
            : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(stated)))
        .getKeyIdentifier();
  }

  /** The hosts that the CA's name constraints forbid. Any one would invalidate a certificate. */
  public List<String> forbidden(Collection<String> hosts) {
    // Release 0.3.0 accepted CAs that forbid SERVER_NAME. Every server certificate contains that
    // name, so omitting hosts cannot help then.
    return permits(ClusterTrust.SERVER_NAME)
        ? hosts.stream().filter(host -> !permits(host)).toList()
        : List.of();
  }

  private boolean permits(String host) {
    return own.chain().stream().allMatch(each -> ChainRules.permits(each, ChainRules.host(host)));
  }

  private GeneralNames names(Collection<String> hosts) {
    List<String> forbidden = forbidden(hosts);
    return new GeneralNames(
        Stream.concat(Stream.of(ClusterTrust.SERVER_NAME), hosts.stream())
            .filter(host -> !forbidden.contains(host))
            .map(ChainRules::host)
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
