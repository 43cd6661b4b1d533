package dev.signalbox.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.server.rpc.ServiceException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Verifies ID tokens, and names the cause of a rejection. */
record IdTokens(SsoProvider.Client client, JWKSet keys) {
  static final String GOOGLE = "https://accounts.google.com";

  /** Returns the claims of a valid token. The nonce is empty for the device flow. */
  Map<String, Object> verify(JWT token, String nonce) {
    if (!(token instanceof SignedJWT signed)) {
      throw rejected(
          token instanceof PlainJWT ? "it is not signed" : "it is encrypted, which is unsupported");
    }
    Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
    algorithms.addAll(JWSAlgorithm.Family.EC);
    if (!algorithms.contains(signed.getHeader().getAlgorithm())) {
      throw rejected(
          "it is signed with "
              + SsoErrors.shown(signed.getHeader().getAlgorithm().getName())
              + ", and only RSA and ECDSA are accepted");
    }
    var validator =
        new IDTokenValidator(
            new Issuer(expectedIssuer(signed)),
            new ClientID(client.id()),
            new JWSVerificationKeySelector<>(algorithms, new ImmutableJWKSet<>(keys)),
            null);
    Map<String, Object> claims;
    try {
      claims = validator.validate(token, Nonce.parse(nonce)).toJSONObject();
    } catch (BadJOSEException | JOSEException e) {
      throw rejected(cause(String.valueOf(e.getMessage())));
    }
    // Nimbus accepts another client's token if this client is among its audiences.
    if (!client.id().equals(claims.getOrDefault("azp", client.id()))) {
      throw rejected(foreignAudience());
    }
    return claims;
  }

  /** Google's tokens name the issuer with or without the URL scheme. */
  private String expectedIssuer(SignedJWT token) {
    Map<String, Object> claims = token.getPayload().toJSONObject();
    return (client.issuer().equals(GOOGLE)
            && claims != null
            && claims.get("iss") instanceof String named
            && GOOGLE.equals("https://" + named))
        ? named
        : client.issuer();
  }

  /** Matches the message text, because Nimbus has no error codes. A test covers each case. */
  private String cause(String message) {
    if (message.startsWith("Expired")) {
      return "it has expired; check the clocks of the server and the provider";
    } else if (message.contains("ahead of current time")) {
      return "it was issued in the future; check the clocks of the server and the provider";
    } else if (message.startsWith("Unexpected JWT issuer")) {
      return "it is from another issuer than " + SsoErrors.shown(client.issuer());
    } else if (message.startsWith("Unexpected JWT audience")) {
      return foreignAudience();
    } else if (message.contains("JWT nonce")) {
      return "its nonce is not that of this login";
    } else if (message.contains("Invalid signature")) {
      return "it is forged: its signature is wrong";
    } else if (message.contains("no matching key")) {
      return "it is signed with a key that the provider does not publish";
    }
    return SsoErrors.shown(message);
  }

  private String foreignAudience() {
    return "its audience is another client than " + SsoErrors.shown(client.id());
  }

  private static ServiceException rejected(String cause) {
    return SsoErrors.failed("the identity provider's ID token was rejected: " + cause);
  }
}
