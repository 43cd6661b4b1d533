package dev.signalbox.server.service.alert;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.server.platform.config.AlertConfig;
import dev.signalbox.server.platform.config.OpenLineageConfig;
import dev.signalbox.server.platform.config.PasswordReference;
import dev.signalbox.server.service.alert.Answer.Result;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to the configured alert channels by HTTP or SMTP. Secrets are read for each
 * message, so that they can be rotated.
 */
public final class Receivers {
  static final String ID = "Signalbox-Message";
  static final String SIGNATURE = "Signalbox-Signature";
  private static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);
  private static final int ANSWER_BYTES_MAX = 300;
  private static final long ANSWER_MS_MAX = 2_000;

  /** Giving up on a reply earlier can cause duplicate messages (RFC 5321, 4.5.3.2.6). */
  private static final Duration SMTP_TIMEOUT = Duration.ofMinutes(10);

  private static final int RETRY_AFTER_SECONDS_MAX = 3_600;

  private final ObjectMapper json = new ObjectMapper();
  private final SortedMap<String, AlertConfig> configs;
  private final UnaryOperator<@Nullable String> environment;
  private final Supplier<String> uiUrl;
  private @Nullable HttpClient http;

  /**
   * @param environment gives a variable's value, null if it is not set
   * @param uiUrl the web UI's address with a final slash, or empty text
   */
  public Receivers(
      SortedMap<String, AlertConfig> configs,
      UnaryOperator<@Nullable String> environment,
      Supplier<String> uiUrl) {
    this.uiUrl = uiUrl;
    this.configs = configs;
    this.environment = environment;
  }

  public String uiUrl() {
    return uiUrl.get();
  }

  public Set<String> names() {
    return configs.keySet();
  }

  /** The channels in the form that the replicated state stores. */
  List<AlertChannel> channels() {
    return configs.values().stream().map(AlertConfig::channel).toList();
  }

  /** The addresses of an e-mail channel; empty for any other. */
  List<String> recipients(String channel) {
    AlertConfig config = configs.get(channel);
    return config == null ? List.of() : config.mail().to();
  }

  /** Sends a message, and waits for the response. */
  Answer send(String channel, AlertMessage message, List<String> recipients)
      throws InterruptedException {
    if (!configs.containsKey(channel)) {
      return Answer.failed("the channel is not in the leader's configuration", recipients);
    }
    return send(config(channel), message, recipients, SMTP_TIMEOUT);
  }

  /** Sends a test message. A client is waiting, so SMTP gets a short timeout. */
  public Answer test(String channel) throws InterruptedException {
    AlertMessage message = AlertText.test(channel, System.currentTimeMillis());
    return send(config(channel), message, recipients(channel), SEND_TIMEOUT);
  }

  private AlertConfig config(String channel) {
    AlertConfig config = configs.get(channel);
    if (config == null) {
      throw new IllegalArgumentException("no such alert channel: " + channel);
    }
    return config;
  }

  private Answer send(
      AlertConfig config, AlertMessage message, List<String> recipients, Duration smtpTimeout)
      throws InterruptedException {
    try {
      return switch (config.kind()) {
        case WEBHOOK -> post(request(config, message.id(), message.document()));
        case SLACK -> post(request(config, message.id(), ChatPayloads.slack(message)));
        case TEAMS -> post(request(config, message.id(), ChatPayloads.teams(message)));
        case DISCORD -> post(request(config, message.id(), ChatPayloads.discord(message)));
        case EMAIL ->
            new Mailer(address(config), config.mail(), read(config.mail().password()), smtpTimeout)
                .send(message, recipients);
      };
    } catch (IOException | IllegalArgumentException e) {
      return failed(e, recipients);
    }
  }

  public Answer sendLineage(OpenLineageConfig config, Map<String, Object> event)
      throws InterruptedException {
    try {
      URI url = AlertConfig.receiver(read(config.url()), AlertConfig.Kind.WEBHOOK);
      boolean isRoot = url.getPath().length() <= 1 && url.getQuery() == null;
      HttpRequest.Builder request =
          jsonPost(isRoot ? url.resolve("/api/v1/lineage") : url, bytes(event));
      if (!config.apiKey().isEmpty()) {
        String key = read(config.apiKey());
        if (!key.matches("[!-~]+")) {
          // Rejects the API key here, because setHeader's exception would reveal it in its message.
          return Answer.failed("the API key is empty, or has invalid characters", List.of());
        }
        request.setHeader("Authorization", "Bearer " + key);
      }
      return post(request.build());
    } catch (IOException | IllegalArgumentException e) {
      return failed(e, List.of());
    }
  }

  private static Answer failed(Exception cause, List<String> recipients) {
    String why =
        switch (cause) {
          case HttpTimeoutException _ ->
              "no response within " + SEND_TIMEOUT.toSeconds() + " seconds";
          case ConnectException _ -> "cannot connect to the receiver";
          default ->
              Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        };
    return Answer.failed(why, recipients);
  }

  private URI address(AlertConfig config) throws IOException {
    return AlertConfig.receiver(read(config.url()), config.kind());
  }

  private Answer post(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        client().send(request, HttpResponse.BodyHandlers.ofInputStream());
    int status = response.statusCode();
    String excerpt = beginning(response.body());
    Result result =
        switch (status) {
          case 400, 413, 415, 422 -> Result.REJECTED;
          case 403 -> Result.FORBIDDEN;
          default -> status / 100 == 2 ? Result.TAKEN : Result.FAILED;
        };
    Duration delay =
        retryAfter(response.headers().firstValue("Retry-After").orElse("0"), Instant.now());
    return new Answer(
        result, "HTTP " + status + (excerpt.isEmpty() ? "" : ": " + excerpt), delay, List.of());
  }

  /** Reads seconds or a date (RFC 9110, 10.2.3). Anything else means no delay. */
  static Duration retryAfter(String header, Instant now) {
    double seconds;
    try {
      seconds =
          header.matches("\\d+(\\.\\d+)?")
              ? Double.parseDouble(header)
              : DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from).getEpochSecond()
                  - (double) now.getEpochSecond();
    } catch (DateTimeParseException e) {
      return Duration.ZERO;
    }
    return Duration.ofSeconds((long) Math.ceil(Math.clamp(seconds, 0, RETRY_AFTER_SECONDS_MAX)));
  }

  /** Without {@code wait=true}, Discord reports success even if it fails to save a message. */
  private static URI confirmed(URI url) {
    String query = url.getRawQuery();
    return query != null && query.matches("(.*&)?wait=.*")
        ? url
        : URI.create(
            url.toString().replaceFirst("#.*", "") + (query == null ? "?" : "&") + "wait=true");
  }

  private HttpRequest request(AlertConfig config, String id, Map<String, Object> document)
      throws IOException {
    byte[] body = bytes(document);
    URI url = address(config);
    HttpRequest.Builder request =
        jsonPost(config.kind() == AlertConfig.Kind.DISCORD ? confirmed(url) : url, body)
            .header(ID, id);
    if (!config.secret().isEmpty()) {
      long seconds = System.currentTimeMillis() / 1_000;
      request.header(SIGNATURE, signature(read(config.secret()), seconds, body));
    }
    return request.build();
  }

  private static HttpRequest.Builder jsonPost(URI url, byte[] body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .timeout(SEND_TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    String login = url.getUserInfo();
    if (login != null) {
      byte[] pair = (login.contains(":") ? login : login + ":").getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }
    return request;
  }

  private byte[] bytes(Map<String, Object> document) {
    try {
      return json.writeValueAsBytes(document);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("texts and numbers are JSON", e);
    }
  }

  private String read(String value) throws IOException {
    return value.startsWith("env:") || value.startsWith("file:")
        ? PasswordReference.read(value, environment)
        : value;
  }

  /** The signature header. Its v1 is the HMAC of the timestamp, a dot and the body. */
  static String signature(String secret, long seconds, byte[] body) {
    if (secret.isEmpty()) {
      throw new IllegalArgumentException("the secret is empty");
    }
    Mac mac = Hashes.hmac(secret.getBytes(StandardCharsets.UTF_8));
    mac.update((seconds + ".").getBytes(StandardCharsets.UTF_8));
    return "t=" + seconds + ",v1=" + HexFormat.of().formatHex(mac.doFinal(body));
  }

  /** Reads the start of a response body, with a timeout so that it cannot stall the delivery. */
  private static String beginning(InputStream body) throws IOException {
    CompletableFuture<String> text = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("signalbox-alert-answer")
        .start(
            () -> {
              try {
                byte[] first = body.readNBytes(ANSWER_BYTES_MAX);
                text.complete(new String(first, StandardCharsets.UTF_8).strip());
              } catch (IOException e) {
                text.complete("");
              }
            });
    String excerpt = text.completeOnTimeout("", ANSWER_MS_MAX, TimeUnit.MILLISECONDS).join();
    body.close();
    return excerpt.replaceAll("\\s+", " ");
  }

  /** Creates the client lazily, because most servers send no alerts. */
  private synchronized HttpClient client() {
    if (http == null) {
      // Some servers drop the body of a request that offers HTTP/2, and still answer 200.
      http =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(SEND_TIMEOUT)
              .build();
    }
    return http;
  }
}
