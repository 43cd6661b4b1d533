package dev.signalbox.server.service.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.api.v1.DeliverWebhookRequest;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.registry.Webhook;
import dev.signalbox.server.rpc.BasicAuth;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;

/** Checks that the sender of a delivery knows a secret. Comparisons take constant time. */
record SenderCheck(DeliverWebhookRequest request, Instant now) {
  private static final String KEY_PREFIX = "whsec_";
  private static final long SKEW_SECONDS_MAX = 300;

  /** Accepts any one valid token or signature, also in {@code ownHeader}, which may be empty. */
  boolean knows(String secret, String ownHeader) {
    byte[] mac = sign(secret.getBytes(UTF_8), "");
    boolean valid = hasStandardSignature(secret);
    for (String name :
        Stream.concat(Webhook.CREDENTIAL_HEADERS.stream(), Stream.of(ownHeader)).toList()) {
      String value = header(name);
      String signature = value.replaceFirst("^sha256=", "");
      valid |= same(token(value), secret);
      valid |= same(signature.toLowerCase(Locale.ROOT), HexFormat.of().formatHex(mac));
      valid |= same(signature, Base64.getEncoder().encodeToString(mac));
    }
    return valid;
  }

  private static String token(String value) {
    return BasicAuth.decode(value)
        .map(login -> login.substring(login.indexOf(':') + 1))
        .orElseGet(() -> value.replaceFirst("(?i)^Bearer +", ""));
  }

  /** The scheme of Standard Webhooks, which GitLab's signing tokens use. */
  private boolean hasStandardSignature(String secret) {
    String seconds = header("webhook-timestamp");
    if (!seconds.matches("[0-9]{1,12}")
        || Math.abs(Long.parseLong(seconds) - now.getEpochSecond()) > SKEW_SECONDS_MAX) {
      return false;
    }
    // Hash the body even without a key, so that timing does not reveal the kind of secret.
    Optional<byte[]> key = standardKey(secret);
    byte[] mac = sign(key.orElseGet(() -> new byte[1]), header("webhook-id") + "." + seconds + ".");
    String expected = "v1," + Base64.getEncoder().encodeToString(mac);
    return Stream.of(header("webhook-signature").split(" ", 10))
            .anyMatch(each -> same(each, expected))
        && key.isPresent();
  }

  private static Optional<byte[]> standardKey(String secret) {
    try {
      return Optional.of(secret)
          .filter(text -> text.startsWith(KEY_PREFIX))
          .map(text -> Base64.getDecoder().decode(text.substring(KEY_PREFIX.length())))
          .filter(key -> key.length > 0);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private byte[] sign(byte[] key, String prefix) {
    Mac mac = Hashes.hmac(key);
    mac.update(prefix.getBytes(UTF_8));
    request.getBody().asReadOnlyByteBufferList().forEach(mac::update);
    return mac.doFinal();
  }

  private String header(String name) {
    return request.getHeadersOrDefault(name, "");
  }

  /** Resists timing attacks: the duration depends only on the length of {@code given}. */
  private static boolean same(String given, String expected) {
    return MessageDigest.isEqual(given.getBytes(UTF_8), expected.getBytes(UTF_8));
  }
}
