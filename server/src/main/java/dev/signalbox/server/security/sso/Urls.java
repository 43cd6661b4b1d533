package dev.signalbox.server.security.sso;

import com.google.common.net.InetAddresses;
import dev.signalbox.server.platform.config.PublicUrl;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates the addresses that single sign-on uses. */
public final class Urls {
  private static final int CHARS_MAX = 1_024;
  private static final int PORT_MAX = 65_535;
  private static final String DEFAULT_NEXT = "/ui/";

  /** Two dots in a path, in the forms that a browser or a proxy resolves to the parent. */
  private static final Pattern PARENT =
      Pattern.compile("(?i)^[^?#]*(/|%2f|%5c)(\\.|%2e){2}([/?#;]|%2f|%5c|$)");

  private Urls() {}

  /** Whether it is a secure URL without a query or a fragment. */
  public static boolean isSecureBase(String text) {
    return base(text).filter(Urls::isSecure).isPresent();
  }

  /** Whether credentials may be sent there: with TLS, or within this machine. */
  static boolean isSecure(URI uri) {
    String host = uri.getHost();
    if (host == null || uri.getUserInfo() != null || uri.getPort() > PORT_MAX) {
      return false;
    }
    boolean loopback =
        host.equals("localhost")
            || (InetAddresses.isUriInetAddress(host)
                && InetAddresses.forUriString(host).isLoopbackAddress());
    return "https".equals(uri.getScheme()) || ("http".equals(uri.getScheme()) && loopback);
  }

  static String issuer(String text) {
    if (!isSecureBase(text)) {
      throw SsoErrors.invalid(
          "the issuer must be an https URL without a user or query, such as https://id.example.com/realms/main");
    }
    if (text.contains("/.well-known/")) {
      throw SsoErrors.invalid("the issuer is the part of this URL before /.well-known/");
    }
    return text;
  }

  /** Returns the URL as a browser writes it, or empty text for empty text. */
  static String publicUrl(String text) {
    if (text.isEmpty()) {
      return "";
    }
    return PublicUrl.parse(text)
        .filter(PublicUrl::isHttps)
        .orElseThrow(
            () -> SsoErrors.invalid("the public URL must have the form https://HOST[:PORT][/PATH]"))
        .toString();
  }

  /** The target of a login in a browser, which must stay below the public URL. */
  static String next(String text) {
    if (text.isEmpty()) {
      return DEFAULT_NEXT;
    }
    return parse(text)
        .map(URI::toASCIIString)
        .filter(
            path -> path.startsWith("/") && !path.startsWith("//") && path.length() <= CHARS_MAX)
        .filter(path -> !PARENT.matcher(path).find())
        .orElseThrow(
            () ->
                SsoErrors.invalid(
                    "next must be a path on this server, such as /ui/runs, in at most 1024 characters"));
  }

  private static Optional<URI> base(String text) {
    return parse(text).filter(uri -> uri.getRawQuery() == null && uri.getRawFragment() == null);
  }

  private static Optional<URI> parse(String text) {
    try {
      return text.length() > CHARS_MAX ? Optional.empty() : Optional.of(new URI(text));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }
}
