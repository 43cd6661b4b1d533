package dev.signalbox.server.security.identity;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import dev.signalbox.core.access.SecretLocation;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Quoting;
import java.time.Duration;

/** Reads from one external store. Thread-safe. */
public interface StoreClient {
  Duration TIMEOUT = Duration.ofSeconds(10);

  /** Preserves the exact digits of numeric secret values. */
  ObjectMapper JSON =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  /** A failed read. Its message is shown to users, and never contains a secret value. */
  final class StoreException extends Exception {
    private static final long serialVersionUID = 1L;
    private final boolean temporary;

    private StoreException(String message, boolean temporary) {
      super(message);
      this.temporary = temporary;
    }

    public static StoreException unavailable(String reason) {
      return new StoreException(reason, true);
    }

    public static StoreException rejected(String reason) {
      return new StoreException(reason, false);
    }

    public boolean isTemporary() {
      return temporary;
    }
  }

  /** An authenticated session with the store. */
  interface Session extends AutoCloseable {
    /** The whole secret, which is a JSON object if it has fields. */
    String read(String path) throws StoreException;

    @Override
    default void close() {}
  }

  /** Logs in with an identity token. The name identifies the attempt in the store's audit log. */
  Session login(String role, String token, String name) throws StoreException;

  /** The value at a location, given the whole secret at its path. */
  static String select(String secret, SecretLocation location) throws StoreException {
    String value = location.field().isEmpty() ? secret : field(secret, location.field());
    if (value.isEmpty()
        || value.indexOf('\0') >= 0
        || Bounds.bytes(value) > Bounds.VALUE_BYTES_MAX) {
      throw StoreException.rejected("the value is empty, has a NUL character, or exceeds 64 KiB");
    }
    return value;
  }

  private static String field(String secret, String name) throws StoreException {
    JsonNode value;
    try {
      value = JSON.readTree(secret).path(name);
    } catch (JsonProcessingException e) {
      // Discards the JSON parser's exception, because its message would quote the secret.
      throw StoreException.rejected("the secret is not JSON, so it has no fields");
    }
    if (value.isMissingNode() || value.isNull()) {
      throw StoreException.rejected("the secret has no value in the field " + Quoting.quote(name));
    }
    return value.isTextual() ? value.textValue() : value.toString();
  }
}
