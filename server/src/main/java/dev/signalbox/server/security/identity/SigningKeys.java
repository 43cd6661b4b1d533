package dev.signalbox.server.security.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.signalbox.api.v1.KeySet;
import dev.signalbox.core.auth.IdentityIssuer;
import dev.signalbox.core.identity.TaskClaims;
import dev.signalbox.core.job.Identity;
import dev.signalbox.core.token.SecretSeal;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;
import java.util.UUID;

/** Creates the issuer's keys, and signs with RS256, which all clouds accept. */
final class SigningKeys {
  private static final int KEY_BITS = 2_048;
  private static final int ID_CHARS = 16;

  /** Tokens are backdated by this much, for verifiers whose clocks are behind. */
  private static final long BACKDATE_SECONDS = 30;

  /** The prefix of every key id. It must match the end of {@link Identity#HEADER_START}. */
  private static final String ID_START = "signalbox-k";

  private final SecretSeal seal;

  /** A signed token, with its id and expiry for the audit log. */
  record Token(String text, String id, Instant expires) {
    @Override
    public String toString() {
      return id;
    }
  }

  SigningKeys(SecretSeal ofCluster) {
    seal = ofCluster.forUse("signalbox identity keys");
  }

  IdentityIssuer.Key generate() {
    try {
      RSAKey key = new RSAKeyGenerator(KEY_BITS).generate();
      String id = ID_START + key.computeThumbprint().toString().substring(0, ID_CHARS);
      return new IdentityIssuer.Key(
          id, key.toPublicJWK().toJSONString(), seal.seal(id, key.toJSONString()), 0);
    } catch (JOSEException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }

  static KeySet.Key published(IdentityIssuer.Key key) {
    try {
      RSAKey parsed = RSAKey.parse(key.publicKey());
      return KeySet.Key.newBuilder()
          .setKty("RSA")
          .setUse("sig")
          .setAlg("RS256")
          .setKid(key.id())
          .setN(parsed.getModulus().toString())
          .setE(parsed.getPublicExponent().toString())
          .build();
    } catch (ParseException e) {
      throw new IllegalStateException("the stored key " + key.id() + " is damaged", e);
    }
  }

  /** Signs a task's JWT. Empty while this server cannot decrypt the signing key. */
  Optional<Token> sign(IdentityIssuer issuer, TaskClaims task, String audience, Instant now) {
    IdentityIssuer.Key key = issuer.keys().current();
    Optional<String> secret = seal.open(key.sealedPrivateKey());
    if (secret.isEmpty()) {
      return Optional.empty();
    }
    String id = UUID.randomUUID().toString();
    Instant expires = now.plusMillis(issuer.lifetimeMs());
    Date issued = Date.from(now.minusSeconds(BACKDATE_SECONDS));
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(issuer.url())
            .subject(task.subject())
            .audience(audience)
            .jwtID(id)
            .issueTime(issued)
            .notBeforeTime(issued)
            .expirationTime(Date.from(expires));
    task.claims().forEach(claims::claim);
    // A fixed header gives all tokens the same prefix, by which workers mask them in task output.
    String header = Identity.HEADER_START + key.id().substring(ID_START.length()) + "\"}";
    try {
      SignedJWT token = new SignedJWT(JWSHeader.parse(Base64URL.encode(header)), claims.build());
      token.sign(new RSASSASigner(RSAKey.parse(secret.get())));
      return Optional.of(new Token(token.serialize(), id, expires));
    } catch (JOSEException | ParseException e) {
      throw new IllegalStateException("cannot sign with the key " + key.id(), e);
    }
  }
}
