package dev.signalbox.server.security.rotation;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import dev.signalbox.server.platform.tls.Pem;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.text.ParseException;

/** Encrypts keys for one server, as a JWE (RFC 7516) with ECDH-ES and AES-256-GCM. */
final class Envelopes {
  private Envelopes() {}

  /** The receiving server's public key is in Base64. */
  static String seal(byte[] keys, String publicKey) {
    try {
      var envelope =
          new JWEObject(
              new JWEHeader(JWEAlgorithm.ECDH_ES, EncryptionMethod.A256GCM), new Payload(keys));
      envelope.encrypt(new ECDHEncrypter((ECPublicKey) Pem.publicKey(publicKey)));
      return envelope.serialize();
    } catch (JOSEException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt for a server's public key", e);
    }
  }

  static byte[] open(String envelope, PrivateKey key) throws KeyException {
    try {
      JWEObject parsed = JWEObject.parse(envelope);
      parsed.decrypt(new ECDHDecrypter((ECPrivateKey) key));
      return parsed.getPayload().toBytes();
    } catch (JOSEException | ParseException e) {
      throw new KeyException("the envelope is damaged, or is for another key", e);
    }
  }
}
