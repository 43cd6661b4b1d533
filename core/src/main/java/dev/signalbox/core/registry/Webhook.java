package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * How another system's notifications start a job. Values are located by a JSON pointer into the
 * body, or by {@code header:NAME}.
 *
 * @param secret the name of a secret in the job's namespace
 * @param header a further header that may have the token or signature, in lower case; may be empty
 * @param params where to find each parameter
 * @param id where to find a delivery's id; empty for the usual headers
 * @param rate the rate limit for deliveries, such as 600/m
 */
public record Webhook(
    String secret,
    String header,
    Format format,
    Map<String, String> params,
    String id,
    String rate) {
  public static final String HEADER = "header:";

  /** The headers that carry a token, or a signature of the body alone. */
  public static final List<String> CREDENTIAL_HEADERS =
      List.of("authorization", "x-gitlab-token", "x-hub-signature-256");

  /** The format of the webhook's request body. Ordinals are part of the disk format. */
  public enum Format {
    JSON,
    S3
  }

  public Webhook {
    params = Bounds.copy(params);
  }

  /** The lower-case NAME of {@code header:NAME}; empty for a JSON pointer. */
  public static Optional<String> headerOf(String source) {
    return source.startsWith(HEADER)
        ? Optional.of(source.substring(HEADER.length()).toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  void write(ByteWriter out) {
    out.string(secret).string(header).u8(format.ordinal()).map(params).string(id).string(rate);
  }

  static Webhook read(ByteReader in) {
    return new Webhook(
        in.string(), in.string(), in.oneOf(Format.values()), in.map(), in.string(), in.word());
  }
}
