package dev.signalbox.server.platform.tls;

import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A private key with its certificate chain.
 *
 * @param chain the key's own certificate first
 */
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
  public CertifiedKey {
    chain = List.copyOf(chain);
  }

  /** Reads PEM texts. A key that does not fit would otherwise fail only in handshakes. */
  public static CertifiedKey parse(String certificates, String privateKey)
      throws GeneralSecurityException {
    CertifiedKey pair =
        new CertifiedKey(Pem.privateKey(privateKey), Pem.certificates(certificates));
    if (!pair.fits()) {
      throw new KeyException("the private key does not belong to the first certificate");
    }
    return pair;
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

  /** Without the key. */
  @Override
  public String toString() {
    return "key of " + certificate().getSubjectX500Principal();
  }
}
