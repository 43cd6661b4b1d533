package dev.signalbox.server.platform.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Where browsers reach the cluster's HTTP port, possibly below a path that a proxy strips.
 *
 * @param authority the host and port as a browser writes them
 * @param path empty, or with a leading slash and no final one
 */
public record PublicUrl(String scheme, String authority, String path) {
  private static final int CHARS_MAX = 1_024;
  private static final int PORT_MAX = 65_535;

  /** A path without dot segments, which needs no escaping in a header, a chat or a terminal. */
  private static final Pattern PATH = Pattern.compile("(/(?!\\.\\.?(/|$))[A-Za-z0-9._~-]+)*/?");

  /** Empty unless the text has the form {@code http[s]://HOST[:PORT][/PATH]}. */
  public static Optional<PublicUrl> parse(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
    boolean https = "https".equals(uri.getScheme());
    if (text.length() > CHARS_MAX
        || !(https || "http".equals(uri.getScheme()))
        || uri.getHost() == null
        || uri.getPort() > PORT_MAX
        || uri.getRawUserInfo() != null
        || uri.getRawQuery() != null
        || uri.getRawFragment() != null
        || !PATH.matcher(uri.getRawPath()).matches()) {
      return Optional.empty();
    }
    boolean defaultPort = uri.getPort() < 0 || uri.getPort() == (https ? 443 : 80);
    return Optional.of(
        new PublicUrl(
            uri.getScheme(),
            uri.getHost().toLowerCase(Locale.ROOT) + (defaultPort ? "" : ":" + uri.getPort()),
            uri.getRawPath().replaceFirst("/$", "")));
  }

  static Optional<PublicUrl> setting(String text) {
    if (text.equals("none")) {
      return Optional.empty();
    }
    Optional<PublicUrl> url = parse(text);
    if (url.isEmpty()) {
      throw new IllegalArgumentException(
          "is not of the form http[s]://HOST[:PORT][/PATH], such as https://jobs.example.com/signalbox");
    }
    return url;
  }

  public boolean isHttps() {
    return scheme.equals("https");
  }

  public String host() {
    return authority.replaceFirst(":[0-9]+$", "");
  }

  /** Returns the scheme, host and port, as a browser sends them in the Origin header. */
  public String origin() {
    return scheme + "://" + authority;
  }

  /** The URL without a trailing slash. */
  @Override
  public String toString() {
    return origin() + path;
  }
}
