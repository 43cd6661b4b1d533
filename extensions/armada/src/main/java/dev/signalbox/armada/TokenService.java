package dev.signalbox.armada;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.armada.ArmadaConfig.Login;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Gets bearer tokens with the OpenID Connect client credentials flow. */
final class TokenService {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ANSWER_CHARS_SHOWN = 200;

  /** A token is renewed this long before it expires. */
  private static final long RENEWAL_MARGIN_SECONDS = 30;

  private static final long DEFAULT_LIFETIME_SECONDS = 60;

  private final Login.Client client;
  private final HttpClient http;
  private String token = "";
  private long endNs;

  TokenService(Login.Client client) {
    this.client = client;
    this.http = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();
  }

  synchronized String token() throws IOException, InterruptedException {
    if (token.isEmpty() || System.nanoTime() - endNs >= 0) {
      ask();
    }
    return token;
  }

  private void ask() throws IOException, InterruptedException {
    String form = "grant_type=client_credentials";
    if (client.scope().isPresent()) {
      form += "&scope=" + encoded(client.scope().get());
    }
    // The id and secret are URL-encoded before they are joined (RFC 6749, 2.3.1).
    String both = encoded(client.id()) + ":" + encoded(client.secret());
    HttpRequest request =
        HttpRequest.newBuilder(client.service())
            .timeout(TIMEOUT)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .header(
                "Authorization",
                "Basic "
                    + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8)))
            .POST(HttpRequest.BodyPublishers.ofString(form))
            .build();
    long askedNs = System.nanoTime();
    HttpResponse<String> answer = send(request);
    if (answer.statusCode() != 200) {
      throw new IOException(
          "armada.token-url returned " + answer.statusCode() + ": " + shown(answer));
    }
    Struct.Builder json = Struct.newBuilder();
    try {
      JsonFormat.parser().merge(answer.body(), json);
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("armada.token-url did not return JSON", e);
    }
    String given =
        json.getFieldsOrDefault("access_token", Value.getDefaultInstance()).getStringValue();
    if (given.isEmpty()) {
      throw new IOException("armada.token-url returned no access_token");
    }
    long seconds =
        (long) json.getFieldsOrDefault("expires_in", Value.getDefaultInstance()).getNumberValue();
    token = given;
    endNs = askedNs + goodFor(seconds).toNanos();
  }

  /** Limits the whole exchange. The request's own timeout does not cover the response body. */
  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<String>> answer =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    try {
      return answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      answer.cancel(true);
      throw new IOException("armada.token-url is not responding: " + e.getMessage(), e);
    }
  }

  /** How long to reuse a token with this lifetime, which is 0 if the service reported none. */
  static Duration goodFor(long seconds) {
    return Duration.ofSeconds(
        seconds <= 0
            ? DEFAULT_LIFETIME_SECONDS
            : Math.max(seconds / 2, seconds - RENEWAL_MARGIN_SECONDS));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static String shown(HttpResponse<String> answer) {
    String text = answer.body();
    return text.substring(0, Math.min(text.length(), ANSWER_CHARS_SHOWN));
  }
}
