package dev.signalbox.server.transport.http;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ServiceException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Rejects requests that a foreign web page could make a browser send: cross-site requests by their
 * Origin, and DNS rebinding by its Host. Rebinding needs a name, so any IP address is accepted. The
 * port is ignored, because a load balancer has its own.
 */
final class OriginCheck {
  private static final Pattern IP_ADDRESS =
      Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-f:.]+\\]");

  /** The Sec-Fetch-Site values for direct navigation and for this server's own pages. */
  private static final Set<String> FETCH_SITES = Set.of("none", "same-origin");

  private final Set<String> names = new TreeSet<>();

  /** Accepts these host names in addition to localhost. */
  OriginCheck(List<String> hostNames) {
    hostNames.forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
  }

  /**
   * Checks a request. Another site may only make the browser open a page: the web UI, a step of a
   * login, or any page once the user is logged in. A GET changes nothing, and that site cannot read
   * the response.
   *
   * @param linkable whether the route is the web UI or a step of a login
   */
  void check(Exchange request, boolean linkable) {
    // Only HTTP/1.0 clients, such as health checks, can omit Host. Browsers never do.
    Optional<String> host = request.header("Host");
    // Check Host only on plaintext connections: with TLS, DNS rebinding fails at the handshake.
    if (!request.peer().encrypted() && host.isPresent() && !isOurs(host.get())) {
      throw rejected(
          "Host", host.get(), "use an IP address, or add the name to the setting http-hosts");
    }
    Optional<String> origin = request.header("Origin");
    Optional<String> fetchSite = request.header("Sec-Fetch-Site");
    boolean cookie = BrowserLogins.usesCookie(request);
    boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
    boolean opensPage =
        request.header("Sec-Fetch-Mode").equals(Optional.of("navigate"))
            && request.header("Sec-Fetch-Dest").equals(Optional.of("document"));
    if (reads && opensPage && (linkable || cookie)) {
      return;
    }
    checkSite(host, origin, fetchSite);
    if (cookie && !reads && origin.isEmpty() && fetchSite.isEmpty()) {
      throw new ServiceException(
          ErrorCode.HTTP_WRONG_ORIGIN,
          "a change with a session cookie needs the header Origin; scripts should send a token instead");
    }
  }

  private void checkSite(
      Optional<String> host, Optional<String> origin, Optional<String> fetchSite) {
    if (origin.isPresent() && !isSameOrigin(origin.get(), host.orElse(""))) {
      throw rejected("Origin", origin.get(), "cross-origin requests are not allowed");
    }
    if (fetchSite.isPresent() && !FETCH_SITES.contains(fetchSite.get())) {
      throw rejected("Sec-Fetch-Site", fetchSite.get(), "cross-site requests are not allowed");
    }
  }

  private boolean isOurs(String authority) {
    String host = authority.replaceFirst(":[0-9]*$", "").toLowerCase(Locale.ROOT);
    return host.equals("localhost") || names.contains(host) || IP_ADDRESS.matcher(host).matches();
  }

  /** A proxy may change the scheme or Host, so accepts either scheme, and configured names. */
  private boolean isSameOrigin(String origin, String host) {
    String authority = origin.replaceFirst("^https?://", "");
    return !authority.equals(origin) && (authority.equals(host) || names.contains(authority));
  }

  private static ServiceException rejected(String header, String value, String advice) {
    return new ServiceException(
        ErrorCode.HTTP_WRONG_ORIGIN,
        header + " " + Quoting.quote(value) + " is not this server's; " + advice);
  }
}
