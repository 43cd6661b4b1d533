package dev.signalbox.server.platform.tls;

import dev.signalbox.wire.ClusterTrust;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A private key with its certificate chain, in which its own certificate comes first. */
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
  public CertifiedKey {
    chain = List.copyOf(chain);
  }

  /** Parses PEM texts, and rejects a mismatched key, which would otherwise fail in handshakes. */
  public static CertifiedKey parse(String certificates, String privateKey)
      throws GeneralSecurityException {
    return of(Pem.privateKey(privateKey), Pem.certificates(certificates));
  }

  /** Finds the key's certificate and its issuers, in any order. Other certificates are left out. */
  static CertifiedKey of(PrivateKey key, List<X509Certificate> certificates)
      throws GeneralSecurityException {
    for (X509Certificate each : certificates) {
      if (new CertifiedKey(key, List.of(each)).fits()) {
        return new CertifiedKey(key, withIssuers(each, certificates));
      }
    }
    throw new KeyException("the private key does not belong to any of the certificates");
  }

  private static List<X509Certificate> withIssuers(X509Certificate own, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(own);
    while (next.isPresent()) {
      chain.add(next.get());
      next =
          all.stream()
              .filter(each -> !chain.contains(each) && hasIssued(each, chain.getLast()))
              .findFirst();
    }
    return chain;
  }

  static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
    try {
      ClusterTrust.checkSignature(certificate, issuer);
    } catch (CertificateException otherKey) {
      return false;
    }
    return certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
  }

  public X509Certificate firstToExpire() {
    return Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter));
  }

  CertifiedKey followedBy(List<X509Certificate> more) {
    return new CertifiedKey(key, Stream.concat(chain.stream(), more.stream()).toList());
  }

  private boolean fits() throws GeneralSecurityException {
    if (!key.getAlgorithm().equals(certificate().getPublicKey().getAlgorithm())) {
      return false;
    }
    Signature signature = Signature.getInstance(signatureAlgorithm());
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certificate().getPublicKey());
    try {
      return signature.verify(signed);
    } catch (SignatureException otherSize) {
      return false;
    }
  }

  public X509Certificate certificate() {
    return chain.getFirst();
  }

  String signatureAlgorithm() {
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
  }

  X509Certificate[] chainArray() {
    return chain.toArray(X509Certificate[]::new);
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "key of " + certificate().getSubjectX500Principal();
  }
}
