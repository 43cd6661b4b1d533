package dev.signalbox.armada.server;

import dev.signalbox.server.rpc.BasicAuth;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** Selects the headers that go to Armada. Signalbox's credentials never do. */
final class ForwardedHeaders {
  private static final String AUTHORIZATION = "authorization";

  /** Carries a caller's Armada login when {@code authorization} has the Signalbox token. */
  private static final String ARMADA_AUTHORIZATION = "armada-authorization";

  private static final Pattern NAME = Pattern.compile("[a-z0-9._-]+");

  /** Matches only a token's prefix, because a mistyped token is still sensitive. */
  private static final Pattern TOKEN = Pattern.compile("sbt_[0-9a-f]{8}");

  private ForwardedHeaders() {}

  /** {@code authenticated} means that the caller has logged in to Signalbox with the headers. */
  static Metadata of(Metadata headers, boolean authenticated) {
    Metadata forwarded = new Metadata();
    for (String name : headers.keys()) {
      boolean ours =
          name.startsWith("signalbox-")
              || (authenticated && (name.equals(AUTHORIZATION) || name.equals("cookie")));
      if (ours || !NAME.matcher(name).matches()) {
        continue;
      }
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        Metadata.Key<byte[]> key = Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
        for (byte[] value : Objects.requireNonNull(headers.getAll(key))) {
          if (!isOurs(name, new String(value, StandardCharsets.ISO_8859_1))) {
            forwarded.put(key, value);
          }
        }
      } else {
        String target = name.equals(ARMADA_AUTHORIZATION) ? AUTHORIZATION : name;
        for (String value : Objects.requireNonNull(headers.getAll(text(name)))) {
          if (!isOurs(name, value)) {
            forwarded.put(text(target), value);
          }
        }
      }
    }
    return forwarded;
  }

  private static boolean isOurs(String name, String value) {
    return TOKEN.matcher(BasicAuth.decode(value).orElse(value)).find()
        || (name.equals("cookie") && value.toLowerCase(Locale.ROOT).contains("signalbox"));
  }

  private static Metadata.Key<String> text(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
