package dev.signalbox.server.platform.tls;

import com.google.common.net.InetAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/** Checks the URLs to which a server sends credentials. */
public final class SecureUrls {
  public static final int CHARS_MAX = 1_024;

  private static final int PORT_MAX = 65_535;

  private SecureUrls() {}

  /** Whether the URL passes {@link #isSecure} and has no query or fragment. */
  public static boolean isSecureBase(String text) {
    return parse(text)
        .filter(uri -> uri.getRawQuery() == null && uri.getRawFragment() == null)
        .filter(SecureUrls::isSecure)
        .isPresent();
  }

  /** Whether credentials may be sent to the URI: it must use TLS or a loopback address. */
  public static boolean isSecure(URI uri) {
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

  public static Optional<URI> parse(String text) {
    try {
      return text.length() > CHARS_MAX ? Optional.empty() : Optional.of(new URI(text));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }
}
