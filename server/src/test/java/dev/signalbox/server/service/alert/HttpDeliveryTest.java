package dev.signalbox.server.service.alert;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.core.alert.Digest;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.server.platform.config.AlertConfig.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what webhooks and chat services receive, and how their responses are handled. */
class HttpDeliveryTest {
  private record Request(String uri, String authorization, String body) {}

  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private volatile ToIntFunction<String> status = body -> 200;
  private HttpServer receiver;

  @BeforeEach
  void listen() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext("/", this::answer);
    receiver.start();
  }

  @AfterEach
  void stop() {
    receiver.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      String login = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
      requests.add(new Request(exchange.getRequestURI().toString(), login, body));
      int code = status.applyAsInt(body);
      if (code == 429) {
        exchange.getResponseHeaders().set("Retry-After", "120");
      }
      exchange.sendResponseHeaders(code, -1);
    }
  }

  private String address() {
    return "127.0.0.1:" + receiver.getAddress().getPort() + "/hook";
  }

  private SendingFixture channel(Kind kind) {
    return new SendingFixture(kind, "http://" + address());
  }

  private JsonNode received(Kind kind, String detail) throws IOException {
    channel(kind).fail("s1", detail);
    return JSON.readTree(requests.getLast().body());
  }

  @Test
  void slackGetsNoMentionsOrLinks() throws IOException {
    JsonNode body =
        received(Kind.SLACK, "<!channel> & <http://a|b> [c](http://d) @all ann@x.org\n# __init__");
    assertThat(body.get("text").asText())
        .endsWith(
            "&lt;!channel&gt; &amp; &lt;http://a|b&gt; [c]\u200b(http://d) @\u200ball ann@x.org"
                + " # __init__");
    assertThat(body.get("mrkdwn").asBoolean(true)).isFalse();
  }

  @Test
  void discordGetsOneCodeBlockWithMentionsDisabled() throws IOException {
    JsonNode body = received(Kind.DISCORD, "``` @everyone [c](http://d)");
    assertThat(body.get("content").asText().split("```", -1))
        .satisfiesExactly(
            before -> assertThat(before).isEmpty(),
            block -> assertThat(block).contains("server s1 failed", "@everyone [c](http://d)"),
            after -> assertThat(after).isEmpty());
    assertThat(body.get("allowed_mentions").toString()).isEqualTo("{\"parse\":[]}");
    assertThat(requests.getLast().uri()).isEqualTo("/hook?wait=true");
  }

  @Test
  void teamsGetsAnAdaptiveCardWithoutMarkdown() throws IOException {
    JsonNode body = received(Kind.TEAMS, "[c](http://d)");
    assertThat(body.get("type").asText()).isEqualTo("message");
    assertThat(body.at("/attachments/0/contentType").asText())
        .isEqualTo("application/vnd.microsoft.card.adaptive");
    assertThat(body.at("/attachments/0/content/type").asText()).isEqualTo("AdaptiveCard");
    JsonNode run = body.at("/attachments/0/content/body/0/inlines/0");
    assertThat(run.get("type").asText()).isEqualTo("TextRun");
    assertThat(run.get("text").asText()).endsWith("[c](http://d)");
  }

  private static AlertMessage largest(String character) {
    List<Incident> incidents = new ArrayList<>();
    for (AlertEvent event : AlertEvent.values()) {
      for (int run = 1; run <= Digest.OF_A_KIND_MAX; run++) {
        incidents.add(new Incident(event, "j".repeat(128), run, 0, character.repeat(500)));
      }
    }
    return AlertText.message(
        "ops",
        new Digest(1, 0, List.of(9, 9, 9, 9), incidents),
        "https://jobs.example.com/signalbox/ui/");
  }

  @Test
  void theLargestMessageFitsEachServiceAndCountsWhatItOmits() throws IOException {
    for (String character : List.of("x", "&", "`", "\"", "表")) {
      AlertMessage message = largest(character);
      assertThat(JSON.writeValueAsBytes(ChatPayloads.teams(message))).hasSizeLessThan(28_000);
      assertThat(String.valueOf(ChatPayloads.slack(message).get("text")))
          .hasSizeLessThanOrEqualTo(4_000);
      String discord = String.valueOf(ChatPayloads.discord(message).get("content"));
      long listed = discord.lines().filter(line -> line.contains(" failed (")).count();
      assertThat(listed).isPositive();
      assertThat(discord)
          .hasSizeLessThanOrEqualTo(2_000)
          .contains("…", "and " + (9 - listed) + " more failed");
    }
  }

  @Test
  void aLoginInTheUrlIsSentAsBasicAuthentication() {
    new SendingFixture(Kind.WEBHOOK, "http://ann:p%40ss+word@" + address()).fail("s1", "");
    assertThat(requests.getLast().authorization())
        .isEqualTo("Basic " + Base64.getEncoder().encodeToString("ann:p@ss+word".getBytes(UTF_8)));
  }

  @Test
  void retryAfterIsObeyed() {
    status = body -> 429;
    SendingFixture ops = channel(Kind.WEBHOOK);
    ops.fail("s1", "");
    status = body -> 200;
    ops.pass(119);
    assertThat(requests).hasSize(1);
    ops.pass(1);
    assertThat(ops.box().deliveredMs()).isPositive();
  }

  @Test
  void retryAfterMayBeADateAndIsAnHourAtMost() {
    Instant now = Instant.parse("2026-01-05T10:00:00Z");
    assertThat(Receivers.retryAfter("Mon, 05 Jan 2026 10:01:30 GMT", now)).hasSeconds(90);
    assertThat(Receivers.retryAfter("Mon, 05 Jan 2026 09:00:00 GMT", now)).isZero();
    assertThat(Receivers.retryAfter("2.5", now)).hasSeconds(3);
    assertThat(Receivers.retryAfter("9".repeat(30), now)).isEqualTo(Duration.ofHours(1));
    assertThat(Receivers.retryAfter("soon", now)).isZero();
  }

  @Test
  void aRejectedTextIsSentAgainWithoutItsDetails() {
    for (int rejection : new int[] {400, 403, 413}) {
      status = body -> body.contains("drop table") ? rejection : 200;
      SendingFixture ops = channel(Kind.WEBHOOK);
      ops.fail("s1", "drop table");
      ops.pass(2);
      assertThat(ops.box().deliveredMs()).isPositive();
      assertThat(requests.getLast().body()).contains("server s1 failed", "details omitted");
      assertThat(ops.counts().rejected().sum()).isOne();
      assertThat(ops.counts().dropped().sum()).isZero();
    }
  }

  @Test
  void aMessageThatIsRejectedInBothFormsDoesNotBlockTheNext() {
    status = body -> body.contains("s1") ? 400 : 200;
    SendingFixture ops = channel(Kind.WEBHOOK);
    ops.fail("s1", "gone");
    ops.pass(60);
    assertThat(requests).hasSize(2);
    assertThat(ops.box().error()).isEqualTo("dropped the last message: HTTP 400");
    assertThat(ops.box().deliveredMs()).isZero();
    assertThat(ops.counts().dropped().sum()).isOne();
    ops.fail("s2", "gone");
    assertThat(requests.getLast().body()).contains("server s2 failed");
    assertThat(ops.counts().sent().sum()).isOne();
  }

  @Test
  void nothingIsDroppedBeforeAnUpgradeIsFinalized() {
    status = body -> 400;
    SendingFixture ops = channel(Kind.WEBHOOK);
    ops.level = FeatureLevel.L2;
    ops.fail("s1", "gone");
    ops.pass(60);
    assertThat(ops.box().error()).isEqualTo("HTTP 400");
    assertThat(ops.counts().dropped().sum()).isZero();
  }

  @Test
  void aMessageWaitsWhileTheChannelItselfIsBroken() {
    for (int rejection : new int[] {401, 403, 404, 410, 500}) {
      status = body -> rejection;
      SendingFixture ops = channel(Kind.WEBHOOK);
      ops.fail("s1", "gone");
      ops.pass(60);
      assertThat(ops.box().owed().isEmpty()).isFalse();
      status = body -> 200;
      ops.pass(32);
      assertThat(ops.box().deliveredMs()).isPositive();
    }
  }
}
