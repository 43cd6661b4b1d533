package dev.signalbox.http;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.codec.StrictGzip;
import dev.signalbox.spi.net.AccessTokens;
import dev.signalbox.spi.net.AllowedAddresses;
import dev.signalbox.spi.net.HttpCalls;
import dev.signalbox.spi.net.OAuth;
import dev.signalbox.spi.net.Tls;
import dev.signalbox.spi.net.Urls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests for one connection. Its credentials and the task's headers go only to its own
 * origin.
 */
final class Api implements AutoCloseable {
  private static final int REDIRECTS_MAX = 10;

  private static final Pattern UNENCODED = Pattern.compile("[ \"<>{}|^`]|%(?!\\p{XDigit}{2})");

  private static final Pattern EXPIRED =
      Pattern.compile(
          "(?s)\\{[^{]*\"(ok|success)\":\\s*false.*\"(token_expired|invalid_auth|Access token (expired|invalid))\".*");

  /** How often one request may get a new token after it has waited. */
  private static final int RENEWALS_MAX = 3;

  /** {@code reads} says that the request changes nothing, whatever its method is. */
  record Call(
      String method, Map<String, String> headers, HttpRequest.BodyPublisher body, boolean reads) {
    Call withBody(String text) {
      return new Call(method, headers, HttpRequest.BodyPublishers.ofString(text), reads);
    }

    Call reading(boolean only) {
      return new Call(method, headers, body, only);
    }

    boolean isSafe() {
      return reads || method.equals("GET");
    }
  }

  private final Connection connection;
  private final URI base;
  private final HttpCalls calls;
  private final AccessTokens tokens;
  private final Consumer<String> log;
  private final Set<String> origins = new HashSet<>();
  private @Nullable HttpCalls anonymous;
  private int renewals;

  Api(Connection connection, Consumer<String> log) throws IOException {
    this.connection = connection;
    this.log = log;
    base = URI.create(connection.get(Connection.URL));
    calls = new HttpCalls(connection, log, Thread::sleep);
    tokens = new AccessTokens(connection, log);
  }

  void leaveToCaller(IntPredicate statuses) {
    calls.leaveToCaller(statuses);
  }

  int lostResponses() {
    return calls.lostResponses();
  }

  /** See {@link HttpCalls#awaitQuota}. */
  boolean awaitQuota(HttpResponse<?> response) throws IOException {
    return calls.awaitQuota(response.headers());
  }

  /** Appends a path to the base URL. A whole URL must have the same origin. */
  URI resolve(String path) throws IOException {
    String url =
        path.matches("(?is)https?://.*")
            ? path
            : (path.isEmpty() || path.startsWith("?"))
                ? base + path
                : base.toString().replaceFirst("/*$", "/") + path.replaceFirst("^/", "");
    if (!Urls.isValid(url, "https?") || (URI.create(url).getPath() + "/").contains("/../")) {
      throw new IOException(
          "\"url\" must be a path without spaces, special characters or \"..\"; put values in \"query\"");
    }
    if (!Urls.isSameOrigin(URI.create(url), base)) {
      throw new IOException("\"url\" has another host than " + connection);
    }
    return URI.create(url);
  }

  boolean repeatsBasePath(URI url) {
    String path = base.getPath().replaceFirst("/*$", "");
    return !path.isEmpty() && url.getPath().startsWith(path + path + "/");
  }

  HttpResponse<InputStream> get(String path) throws IOException {
    return send(
        new Call("GET", Map.of(), HttpRequest.BodyPublishers.noBody(), true), resolve(path));
  }

  /** Follows redirects by hand: the JDK would send API key headers to any host. */
  HttpResponse<InputStream> send(Call first, URI url) throws IOException {
    renewals = 0;
    Call call = first;
    URI target = url;
    for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      HttpResponse<InputStream> response =
          sendOnce(call, target, connection.has(OAuth.URL) && tokens.mayBeOld());
      int status = response.statusCode();
      Optional<String> location = response.headers().firstValue("Location");
      if (status / 100 != 3 || location.isEmpty()) {
        return response;
      }
      target = follow(target, location.get());
      if (status == 303 && !call.method.equals("HEAD")) {
        call = new Call("GET", call.headers, HttpRequest.BodyPublishers.noBody(), true);
      }
      boolean reads = call.method.matches("GET|HEAD") && call.body.contentLength() == 0;
      if (!reads && !(status >= 307 && Urls.isSameOrigin(target, base))) {
        return response;
      }
      response.body().close();
    }
    throw new IOException("more than " + REDIRECTS_MAX + " redirects");
  }

  private HttpResponse<InputStream> sendOnce(Call call, URI url, boolean mayRenew)
      throws IOException {
    if (origins.add(Urls.origin(url))) {
      AllowedAddresses.check(connection, url, log);
    }
    var request = HttpRequest.newBuilder(url).method(call.method, call.body);
    boolean own = Urls.isSameOrigin(url, base);
    if (own) {
      request.uri(Urls.withQuery(url, connection.optionsBelow("query.")));
      for (Map<String, String> headers :
          List.of(authorization(), connection.optionsBelow("header."), call.headers)) {
        addHeaders(request, headers);
      }
    } else if (call.body.contentLength() != 0) {
      throw new IOException(
          "the next page is on another host, which does not get the request's body");
    }
    if (!own && connection.has(Tls.CERTIFICATE)) {
      return withoutCertificate().send(request.build(), call.reads);
    }
    int pauses = calls.pauses();
    HttpResponse<InputStream> response = calls.send(request.build(), call.reads);
    // Even a new token can expire during a pause.
    boolean rejected = own && connection.has(OAuth.URL) && rejectsToken(response);
    if (!rejected
        || !(mayRenew
            || (calls.pauses() > pauses
                && response.statusCode() == 401
                && renewals++ < RENEWALS_MAX))) {
      return response;
    }
    response.body().close();
    tokens.reject();
    return sendOnce(call, url, false);
  }

  private HttpCalls withoutCertificate() throws IOException {
    if (anonymous == null) {
      anonymous =
          new HttpCalls(connection.with(Tls.CERTIFICATE, "").with(Tls.KEY, ""), log, Thread::sleep);
    }
    return anonymous;
  }

  /** Some services reject an expired token with 403, and Slack and Marketo with 200. */
  private static boolean rejectsToken(HttpResponse<InputStream> response) throws IOException {
    int status = response.statusCode();
    return status == 401
        || status == 403
        || (status == 200 && EXPIRED.matcher(HttpCalls.peek(response)).matches());
  }

  private static void addHeaders(HttpRequest.Builder request, Map<String, String> headers)
      throws IOException {
    for (Map.Entry<String, String> header : headers.entrySet()) {
      // A secret that was read from a file often ends with a line break.
      String value = header.getValue().strip();
      if (!value.matches("[\\t -~]*")) {
        throw new IOException(
            "the header " + header.getKey() + " has a line break or a character outside ASCII");
      }
      request.setHeader(header.getKey(), value);
    }
  }

  private Map<String, String> authorization() throws IOException {
    if (connection.has("user")) {
      return Map.of(
          "Authorization", HttpCalls.basic(connection.get("user"), connection.get("password")));
    }
    String token = connection.has(OAuth.URL) ? tokens.get() : connection.get("token");
    return token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
  }

  /** Some servers, such as object stores, compress a response although the request did not ask. */
  static InputStream decoded(InputStream raw, HttpResponse<?> response) throws IOException {
    String encoding = response.headers().firstValue("Content-Encoding").orElse("");
    if (response.request().method().equals("HEAD")
        || response.statusCode() == 204
        || response.statusCode() == 304) {
      return raw;
    }
    if (encoding.matches("(?i)(x-)?gzip")) {
      return new StrictGzip(raw);
    }
    if (encoding.matches("(?i).*(gzip|deflate|compress|br|zstd).*")) {
      throw new IOException("cannot decode a response with the Content-Encoding " + encoding);
    }
    return raw;
  }

  static URI follow(URI from, String written) throws IOException {
    // Browsers encode these characters, so services send them as they are.
    String location =
        UNENCODED.matcher(written.strip()).replaceAll(each -> Urls.encode(each.group()));
    try {
      // URI.resolve would drop the last segment of the path for a location that is only a query.
      URI target =
          from.resolve(new URI(location.startsWith("?") ? from.getRawPath() + location : location));
      if (Urls.isValid(target.toString(), "https?")
          && ("http".equalsIgnoreCase(from.getScheme())
              || "https".equalsIgnoreCase(target.getScheme()))) {
        return target;
      }
    } catch (URISyntaxException ignored) {
      // Use the generic error below. This exception's message quotes the redirect location, which
      // may be a signed URL.
    }
    throw new IOException("a redirect or link has an invalid target, or one without TLS");
  }

  @Override
  public void close() {
    calls.close();
    if (anonymous != null) {
      anonymous.close();
    }
  }
}
