package dev.signalbox.core.auth;

import dev.signalbox.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The text of an API token or join token: {@code sbt_CLUSTER_ID_SECRET}, all in hexadecimal.
 *
 * @param cluster a hash of the CA's public key, with which a client can verify the servers
 * @param id public, as in lists and logs
 */
public record Credential(String cluster, String id, String secret) {
  public static final int CLUSTER_BYTES = 16;
  public static final int ID_BYTES = 5;
  public static final int SECRET_BYTES = 20;

  private static final String PREFIX = "sbt_";
  private static final int ID_AT = PREFIX.length() + 2 * CLUSTER_BYTES + 1;
  private static final int SECRET_AT = ID_AT + 2 * ID_BYTES + 1;
  private static final int LENGTH = SECRET_AT + 2 * SECRET_BYTES;

  /** Returns empty for a malformed token. Avoids a regex, because every API call runs this. */
  public static Optional<Credential> parse(String text) {
    if (text.length() != LENGTH || !looksLike(text)) {
      return Optional.empty();
    }
    for (int at = PREFIX.length(); at < LENGTH; at++) {
      char c = text.charAt(at);
      if ((at == ID_AT - 1 || at == SECRET_AT - 1) ? c != '_' : !HexFormat.isHexDigit(c)) {
        return Optional.empty();
      }
    }
    return Optional.of(
        new Credential(
            text.substring(PREFIX.length(), ID_AT - 1),
            text.substring(ID_AT, SECRET_AT - 1),
            text.substring(SECRET_AT)));
  }

  /** Whether the text may be a token, or part of one, and so must not be shown. */
  public static boolean looksLike(String text) {
    return text.startsWith(PREFIX);
  }

  /** The value of {@link #cluster} for a CA with this encoded public key. */
  public static String clusterOf(byte[] publicKey) {
    return HexFormat.of().formatHex(Hashes.sha256().digest(publicKey), 0, CLUSTER_BYTES);
  }

  /** Hashes the secret for storage. It is random and long, so a fast hash is enough. */
  public String hash() {
    return Hashes.sha256Hex(secret.getBytes(StandardCharsets.US_ASCII));
  }

  public String text() {
    return PREFIX + cluster + "_" + id + "_" + secret;
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "token " + id;
  }
}
