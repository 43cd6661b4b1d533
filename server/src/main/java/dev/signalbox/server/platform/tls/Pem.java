package dev.signalbox.server.platform.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;

/** Reads and writes certificates and keys as PEM text. Errors have messages for users. */
public final class Pem {
  private static final int LINE_CHARS = 64;
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

  private Pem() {}

  /** Parses one or more certificates, in order. Other content is ignored. */
  public static List<X509Certificate> certificates(String text) throws CertificateException {
    List<X509Certificate> all = new ArrayList<>();
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    for (Matcher found = CERTIFICATE.matcher(text); found.find(); ) {
      try {
        byte[] der = Base64.getMimeDecoder().decode(found.group(1));
        all.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
      } catch (CertificateException | IllegalArgumentException e) {
        throw new CertificateException("a certificate is damaged", e);
      }
    }
    if (all.isEmpty()) {
      throw new CertificateException("there is no certificate in PEM form");
    }
    return all;
  }

  /** Takes PKCS#8, and OpenSSL's older forms for RSA and EC keys. */
  public static PrivateKey privateKey(String text) throws GeneralSecurityException {
    String lines =
        text.replace("\uFEFF", "").lines().map(String::strip).collect(Collectors.joining("\n"));
    try (PEMParser parser = new PEMParser(new StringReader(lines))) {
      for (Object item = parser.readObject(); item != null; item = parser.readObject()) {
        if (item instanceof PEMEncryptedKeyPair || item instanceof PKCS8EncryptedPrivateKeyInfo) {
          throw new KeyException("the private key is encrypted; decrypt it with: openssl pkey");
        }
        if ((item instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : item)
            instanceof PrivateKeyInfo key) {
          return decode(key);
        }
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw new KeyException("the private key is damaged", e);
    }
    throw new KeyException("there is no private key in PEM form");
  }

  private static PrivateKey decode(PrivateKeyInfo key)
      throws GeneralSecurityException, IOException {
    var algorithm = key.getPrivateKeyAlgorithm().getAlgorithm();
    boolean rsa = algorithm.equals(PKCSObjectIdentifiers.rsaEncryption);
    if (!rsa && !algorithm.equals(X9ObjectIdentifiers.id_ecPublicKey)) {
      throw new KeyException("the private key is neither an RSA nor an ECDSA key");
    }
    return KeyFactory.getInstance(rsa ? "RSA" : "EC")
        .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
  }

  public static String text(X509Certificate certificate) throws CertificateException {
    return block("CERTIFICATE", certificate.getEncoded());
  }

  public static String text(List<X509Certificate> certificates) throws CertificateException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate each : certificates) {
      text.append(text(each));
    }
    return text.toString();
  }

  public static String text(PrivateKey key) {
    return block("PRIVATE KEY", key.getEncoded());
  }

  private static String block(String type, byte[] der) {
    String lines = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
  }

  /** Encodes a public key for storage in the replicated state. */
  public static String base64(PublicKey key) {
    return Base64.getEncoder().encodeToString(key.getEncoded());
  }

  public static PublicKey publicKey(String base64) throws GeneralSecurityException {
    try {
      return KeyFactory.getInstance("EC")
          .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(base64)));
    } catch (IllegalArgumentException e) {
      throw new KeyException("the public key is not Base64", e);
    }
  }
}
