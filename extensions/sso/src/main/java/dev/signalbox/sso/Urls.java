package dev.signalbox.sso;

import dev.signalbox.server.platform.config.PublicUrl;
import dev.signalbox.server.platform.tls.SecureUrls;
import java.net.URI;
import java.util.regex.Pattern;

/** Validates the addresses that single sign-on uses. */
final class Urls {

  private static final String DEFAULT_NEXT = "/ui/";

  /** Two dots in a path, in the forms that a browser or a proxy resolves to the parent. */
  private static final Pattern PARENT =
      Pattern.compile("(?i)^[^?#]*(/|%2f|%5c)(\\.|%2e){2}([/?#;]|%2f|%5c|$)");

  private Urls() {}

  static String issuer(String text) {
    if (!SecureUrls.isSecureBase(text)) {
      throw SsoErrors.invalid(
          "the issuer must be an https URL without a user or query, such as https://id.example.com/realms/main");
    }
    if (text.contains("/.well-known/")) {
      throw SsoErrors.invalid("the issuer is the part of this URL before /.well-known/");
    }
    return text;
  }

  /** Validates and normalizes an HTTPS URL. Empty input stays empty. */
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

  /** Validates the path to redirect to after login, which must stay under the public URL. */
  static String next(String text) {
    if (text.isEmpty()) {
      return DEFAULT_NEXT;
    }
    return SecureUrls.parse(text)
        .map(URI::toASCIIString)
        .filter(
            path ->
                path.startsWith("/")
                    && !path.startsWith("//")
                    && path.length() <= SecureUrls.CHARS_MAX)
        .filter(path -> !PARENT.matcher(path).find())
        .orElseThrow(
            () ->
                SsoErrors.invalid(
                    "next must be a path on this server, such as /ui/runs, in at most 1024 characters"));
  }
}
