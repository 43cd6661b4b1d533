package dev.signalbox.server.http;

import com.google.protobuf.Message;
import dev.signalbox.api.v1.BrowserLogin;
import dev.signalbox.api.v1.BrowserSession;
import dev.signalbox.api.v1.FinishBrowserLoginRequest;
import dev.signalbox.api.v1.StartBrowserLoginRequest;
import dev.signalbox.api.v1.TokenInfo;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cookies and redirects of single sign-on. The prefix {@code __Host-} stops other subdomains
 * from setting the cookies. They are {@code SameSite=Lax}, because the browser returns from the
 * provider's site.
 */
record BrowserLogins(Answers answers) {
  static final String START = "startBrowserLogin";
  static final String FINISH = "finishBrowserLogin";

  private static final String SESSION = "__Host-signalbox-session";
  private static final String LOGIN = "__Host-signalbox-login";
  private static final long LOGIN_SECONDS = 600;

  /** A request's header. The session cookie stands in for a missing Authorization header. */
  static Optional<String> header(Exchange exchange, String name) {
    Optional<String> value = exchange.header(name);
    return value.isEmpty() && name.equals("authorization")
        ? cookie(exchange, SESSION).map(token -> "Bearer " + token)
        : value;
  }

  /** Whether the request's credential is one that a browser adds by itself. */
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
      if (!request.getRedirected() && !origin.equalsIgnoreCase(login.getPublicUrl())) {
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
