package dev.signalbox.spi.net;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.text.Spans;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * Sends HTTP requests, and repeats one only if that cannot do its work twice. Follows no redirects.
 */
public final class HttpCalls implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);
  private static final int REPEATS_MAX = 3;
  private static final int RATE_LIMITED_REPEATS_MAX = 8;
  private static final int EXCERPT_BYTES = 300;
  private static final int PEEKED_BYTES = 512;

  @FunctionalInterface
  public interface Sleep {
    void during(Duration pause) throws InterruptedException;
  }

  private final HttpClient client;
  private final HttpProxy proxy;
  private final Consumer<String> log;
  private final Sleep sleep;
  private Optional<Duration> budget = Optional.empty();
  private IntPredicate handled = _ -> false;
  private int lostResponses;
  private int pauses;

  public HttpCalls(Connection connection, Consumer<String> log, Sleep sleep) throws IOException {
    this(connection, Tls.context(connection, false), log, sleep);
  }

  HttpCalls(Connection connection, Optional<SSLContext> tls, Consumer<String> log, Sleep sleep) {
    proxy = HttpProxy.of(connection);
    client = newClient(proxy, tls);
    this.log = log;
    this.sleep = sleep;
  }

  /** The caller handles these statuses, so they do not wait for the reset of a quota. */
  public void leaveToCaller(IntPredicate statuses) {
    handled = statuses;
  }

  public static HttpClient newClient(HttpProxy proxy, Optional<SSLContext> tls) {
    // Some servers drop the body of a request that offers HTTP/2, and still answer 200.
    var builder =
        proxy.client().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
    // Without parameters, the client would ask the context for its defaults.
    return builder
        .sslContext(tls.orElseGet(LazyTls::context))
        .sslParameters(new SSLParameters())
        .build();
  }

  /** Limits the pauses of all later requests together, for a caller that holds a claim. */
  void waitAtMost(Duration total) {
    budget = Optional.of(total);
  }

  public static String basic(String user, String password) {
    return "Basic "
        + Base64.getEncoder()
            .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  public int pauses() {
    return pauses;
  }

  /** How many requests were repeated although the service may have answered them. */
  public int lostResponses() {
    return lostResponses;
  }

  /** Returns the last response, whatever its status is. */
  public HttpResponse<InputStream> send(HttpRequest request) throws IOException {
    return send(request, false);
  }

  /** {@code reads} says that the request changes nothing, whatever its method is. */
  public HttpResponse<InputStream> send(HttpRequest request, boolean reads) throws IOException {
    // A repeated DELETE would fail with 404 if the first one has worked.
    boolean safe =
        reads
            || request.method().matches("GET|HEAD|OPTIONS|PUT")
            || request.headers().firstValue("Idempotency-Key").isPresent();
    try {
      return sendAndRepeat(proxy.authorized(request), safe);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request was cancelled", e);
    }
  }

  private HttpResponse<InputStream> sendAndRepeat(HttpRequest request, boolean safe)
      throws IOException, InterruptedException {
    for (int repeats = 0; ; repeats++) {
      Duration pause = FIRST_PAUSE.multipliedBy(1L << repeats);
      String cause;
      try {
        HttpResponse<InputStream> response = exchange(request);
        int status = response.statusCode();
        boolean waits = !handled.test(status);
        Optional<Duration> reset =
            untilReset(response.headers(), status, Instant.now()).filter(_ -> waits);
        Optional<Duration> asked =
            response
                .headers()
                .firstValue("Retry-After")
                .map(header -> retryAfter(header, Instant.now()))
                .or(() -> reset);
        // A service that limits the rate has not processed the request. GitHub does that with 403.
        boolean limited =
            status == 429
                || reset.isPresent()
                || (status == 403 && waits && peek(response).matches("(?is).*rate ?limit.*"))
                || (asked.isPresent() && safe && (status == 403 || status == 503));
        if (repeats
            >= (limited
                ? RATE_LIMITED_REPEATS_MAX
                : (safe && isOutage(status)) ? REPEATS_MAX : 0)) {
          return response;
        }
        response.body().close();
        pause = asked.filter(Duration::isPositive).orElse(pause);
        cause = (limited && status == 403) ? "a rate limit" : "status " + status;
        lostResponses += (limited && status != 503) ? 0 : 1;
      } catch (IOException e) {
        boolean unsent =
            e instanceof ConnectException
                || e instanceof HttpConnectTimeoutException
                || e instanceof CallFailure.Unavailable;
        if (repeats >= REPEATS_MAX || !(unsent || (safe && CallFailure.isTemporary(e)))) {
          throw e;
        }
        cause = CallFailure.reason(e);
        lostResponses += unsent ? 0 : 1;
      }
      pause(pause, cause);
    }
  }

  private void pause(Duration pause, String cause) throws IOException, InterruptedException {
    if (pause.compareTo(budget.orElse(RETRY_AFTER_MAX)) > 0) {
      throw new CallFailure.Unavailable(
          cause
              + " with a Retry-After of more than "
              + (budget.isEmpty() ? "an hour" : "the time left"));
    }
    log.accept("Repeating the request in " + Spans.text(pause.toMillis()) + ": " + cause);
    sleep.during(pause);
    pauses++;
    budget = budget.map(left -> left.minus(pause));
  }

  /** The start of a body that has not been read, which stays in it. */
  public static String peek(HttpResponse<InputStream> response) throws IOException {
    InputStream body = response.body();
    body.mark(PEEKED_BYTES);
    try {
      return new String(body.readNBytes(PEEKED_BYTES), StandardCharsets.UTF_8);
    } catch (IOException e) {
      // The reader of the body meets the same failure.
      return "";
    } finally {
      body.reset();
    }
  }

  /** Names the proxy if the request has not got past it. */
  private HttpResponse<InputStream> exchange(HttpRequest request)
      throws IOException, InterruptedException {
    try {
      HttpResponse<InputStream> response =
          client.send(
              request,
              _ ->
                  BodySubscribers.mapping(
                      BodySubscribers.ofInputStream(),
                      in -> (InputStream) new BufferedInputStream(in)));
      // The JDK gives no body with a proxy's refusal of a tunnel.
      if (response.body() == null) {
        throw new IOException(proxy + ": " + failure(response.statusCode(), "").getMessage());
      }
      return response;
    } catch (IOException e) {
      boolean unreachable =
          e instanceof ConnectException || e instanceof HttpConnectTimeoutException;
      String tunnel =
          CallFailure.reason(e).replaceFirst("^Tunnel failed, got: (\\d+)$|(?s).*", "$1");
      if (proxy.addressFor(request.uri().getHost()).isEmpty()
          || (!unreachable && tunnel.isEmpty())) {
        throw e;
      }
      String text =
          unreachable
              ? proxy + ": " + CallFailure.reason(e)
              : proxy
                  + " has refused the connection with "
                  + tunnel
                  + "; check its login and its rules, and the service's address";
      throw (unreachable || tunnel.startsWith("5"))
          ? new CallFailure.Unavailable(text)
          : new IOException(text, null);
    }
  }

  /** Waits if the headers say that the quota is used up, as GraphQL's do with the status 200. */
  public boolean awaitQuota(HttpHeaders headers) throws IOException {
    Optional<Duration> wait = untilReset(headers, 403, Instant.now());
    try {
      if (wait.isPresent()) {
        pause(wait.get().isPositive() ? wait.get() : FIRST_PAUSE, "a rate limit");
      }
      return wait.isPresent();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request was cancelled", e);
    }
  }

  /** The wait for a used-up quota. Services give seconds, or an epoch time in s or ms. */
  static Optional<Duration> untilReset(HttpHeaders headers, int status, Instant now) {
    for (String prefix : List.of("X-RateLimit-", "X-Rate-Limit-", "RateLimit-")) {
      String reset = headers.firstValue(prefix + "Reset").orElse("");
      String left = headers.firstValue(prefix + "Remaining").orElse("");
      // A 429 with requests left is from another limit, such as one for each second.
      boolean used = left.equals("0") || (status == 429 && left.isEmpty());
      if ((status == 429 || status == 403) && used && reset.matches("\\d{1,14}(\\.\\d+)?")) {
        double number = Double.parseDouble(reset);
        // The service's own clock makes the wait independent of this machine's.
        long serviceNow =
            headers.firstValue("Date").flatMap(HttpCalls::epochSecond).orElse(now.getEpochSecond());
        double seconds =
            number < 1e9 ? number : (number < 1e11 ? number : number / 1e3) - serviceNow;
        return Optional.of(Duration.ofSeconds((long) Math.ceil(Math.max(0, seconds))));
      }
    }
    return Optional.empty();
  }

  private static Optional<Long> epochSecond(String date) {
    try {
      return Optional.of(
          DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from).getEpochSecond());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static boolean isOutage(int status) {
    return status == 408 || status == 500 || (status >= 502 && status <= 504);
  }

  /** Returns the body of a 2xx response, or throws with the status and the start of the body. */
  public static InputStream success(HttpResponse<InputStream> response) throws IOException {
    int status = response.statusCode();
    if (status / 100 == 2) {
      return response.body();
    }
    try (InputStream body = response.body()) {
      String excerpt = new String(body.readNBytes(EXCERPT_BYTES + 1), StandardCharsets.UTF_8);
      // A secret that is cut in two would not be masked.
      throw failure(
          status,
          excerpt.length() > EXCERPT_BYTES ? excerpt.replaceFirst("[^\\s\",]*\\z", "…") : excerpt);
    }
  }

  public static IOException failure(int status, String detail) {
    String text =
        "the service returned "
            + status
            + (status == 401 || status == 403 ? " (check the credentials)" : "")
            + (status == 407 ? " (check the proxy's login)" : "")
            + (detail.isBlank() ? "" : ": " + detail);
    return isOutage(status) || status == 429
        ? new CallFailure.Unavailable(text)
        : new IOException(text);
  }

  /** Reads seconds or a date (RFC 9110, 10.2.3). Anything else means no delay. */
  public static Duration retryAfter(String header, Instant now) {
    double seconds =
        header.matches("\\d+(\\.\\d+)?")
            ? Double.parseDouble(header)
            : epochSecond(header).map(date -> date - now.getEpochSecond()).orElse(0L);
    return Duration.ofSeconds((long) Math.ceil(Math.clamp(seconds, 0, Integer.MAX_VALUE)));
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
