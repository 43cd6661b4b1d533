package dev.signalbox.server.transport.http;

import com.google.protobuf.Message;
import dev.signalbox.api.v1.BrowserLogin;
import dev.signalbox.api.v1.BrowserSession;
import dev.signalbox.api.v1.FinishBrowserLoginRequest;
import dev.signalbox.api.v1.StartBrowserLoginRequest;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.config.PublicUrl;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cookies and redirects of logins in browsers. The prefix {@code __Host-} stops other
 * subdomains from setting the cookies. They are {@code SameSite=Lax}, because the browser returns
 * from the provider's site.
 */
record BrowserLogins(Answers answers) {
  static final String START = "startBrowserLogin";
  static final String FINISH = "finishBrowserLogin";

  private static final String SESSION = "__Host-signalbox-session";
  private static final String LOGIN = "__Host-signalbox-login";
  private static final long LOGIN_SECONDS = 600;
  private static final long TOKEN_SECONDS_MAX = 12 * 3_600;

  /** Browsers drop a Secure cookie from an http origin, unless it is on their own machine. */
  private static final Pattern INSECURE_ORIGIN =
      Pattern.compile("http://(?!(localhost|127(\\.[0-9]+){3}|\\[::1\\])(:|$)).*");

  /** A request's header. The session cookie stands in for a missing Authorization header. */
  static Optional<String> header(Exchange exchange, String name) {
    Optional<String> value = exchange.header(name);
    return value.isEmpty() && name.equals("authorization")
        ? cookie(exchange, SESSION).map(token -> "Bearer " + token)
        : value;
  }

  /** Whether the request relies on the session cookie, which browsers add automatically. */
  static boolean usesCookie(Exchange exchange) {
    return cookie(exchange, SESSION).isPresent() && exchange.header("Authorization").isEmpty();
  }

  Route.Work start(Route.Rpc rpc) {
    return (exchange, call, message) -> {
      var request = (StartBrowserLoginRequest) message;
      var login = (BrowserLogin) rpc.call(exchange, call, request);
      // The cookie must be set for the host to which the provider sends the browser back. A proxy
      // may replace the Host header, so this redirect is made at most once.
      String origin = "https://" + exchange.header("Host").orElse("");
      String publicOrigin = PublicUrl.parse(login.getPublicUrl()).map(PublicUrl::origin).orElse("");
      if (!request.getRedirected() && !origin.equalsIgnoreCase(publicOrigin)) {
        String next = URLEncoder.encode(request.getNext(), StandardCharsets.UTF_8);
        redirect(exchange, login.getPublicUrl() + "/auth/login?redirected=true&next=" + next);
      } else {
        setCookie(exchange, LOGIN, login.getHandle(), LOGIN_SECONDS);
        redirect(exchange, login.getUrl());
      }
    };
  }

  Route.Work finish(Route.Rpc rpc) {
    return (exchange, call, message) -> {
      var request =
          ((FinishBrowserLoginRequest) message)
              .toBuilder().setHandle(cookie(exchange, LOGIN).orElse(""));
      var done = (BrowserSession) rpc.call(exchange, call, request.build());
      TokenInfo info = done.getSession().getInfo();
      long seconds = info.getExpireTime().getSeconds() - info.getCreateTime().getSeconds();
      setCookie(exchange, SESSION, done.getSession().getToken(), seconds);
      setCookie(exchange, LOGIN, "", 0);
      redirect(exchange, done.getUrl());
    };
  }

  /** Moves a token from the Authorization header into the cookie, which scripts cannot read. */
  Route.Work login(Route.Rpc rpc) {
    return (exchange, call, request) -> {
      // Reject cookie logins, or a session cookie could renew itself forever.
      if (usesCookie(exchange)) {
        throw invalid("a login needs the header \"Authorization: Bearer TOKEN\"");
      }
      // Check Origin instead of this connection, because a proxy may have terminated TLS.
      if (call.caller().kind() == Caller.Kind.USER
          && exchange.header("Origin").filter(INSECURE_ORIGIN.asMatchPredicate()).isPresent()) {
        throw invalid("a browser can log in only over HTTPS; open this page with https://");
      }
      String header = exchange.header("Authorization").orElse("");
      var info = (TokenInfo) rpc.call(exchange, call, request);
      Credential token =
          Credential.parse(header.substring(header.indexOf(' ') + 1).strip()).orElseThrow();
      long seconds =
          info.hasExpireTime()
              ? info.getExpireTime().getSeconds() - Instant.now().getEpochSecond()
              : TOKEN_SECONDS_MAX;
      setCookie(exchange, SESSION, token.text(), Math.clamp(seconds, 1, TOKEN_SECONDS_MAX));
      answers.send(exchange, info);
    };
  }

  /** Clears a cookie whose token was rejected. A failed single sign-on leaves the session alone. */
  static void clearRejected(Exchange exchange, ServiceException error) {
    if (usesCookie(exchange) && error.code() == ErrorCode.UNAUTHENTICATED) {
      setCookie(exchange, SESSION, "", 0);
    }
  }

  private static ServiceException invalid(String problem) {
    return new ServiceException(ErrorCode.AUTH_INVALID, problem);
  }

  Route.Work logout(Route.Rpc rpc) {
    return (exchange, call, request) -> {
      Message response = rpc.call(exchange, call, request);
      if (usesCookie(exchange)) {
        setCookie(exchange, SESSION, "", 0);
      }
      answers.send(exchange, response);
    };
  }

  private void redirect(Exchange exchange, String url) {
    answers.guard(exchange);
    exchange.setStatus(303);
    exchange.setHeader("Location", url);
    exchange.send(new byte[0]);
  }

  private static Optional<String> cookie(Exchange exchange, String name) {
    return exchange
        .header("Cookie")
        .flatMap(
            all ->
                Stream.of(all.split(";"))
                    .map(String::strip)
                    .filter(pair -> pair.startsWith(name + "="))
                    .findFirst())
        .map(pair -> pair.substring(name.length() + 1));
  }

  private static void setCookie(Exchange exchange, String name, String value, long seconds) {
    exchange.addHeader(
        "Set-Cookie",
        name + "=" + value + "; Path=/; Max-Age=" + seconds + "; Secure; HttpOnly; SameSite=Lax");
  }
}
