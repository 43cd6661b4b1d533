package dev.signalbox.e2e.connections;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.e2e.connections.PublicApi.Reply;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A strict job of at most twelve lines reads each {@link PublicApi}, also on its bad days. */
@Tag("slow")
class PublicApisTest {
  @RegisterExtension static final Shared<TestServer> SHARED = Shared.server();
  @TempDir Path dir;
  private final String namespace = SHARED.namespace("public-apis");

  /** In their order. The first has no table yet. */
  enum Day {
    EMPTY(0),
    ONE_PAGE(2),
    FULL_PAGES(6),
    EXPIRING_TOKEN(8),
    RATE_LIMIT(10),
    CUT_OFF(11);

    final int items;

    Day(int items) {
      this.items = items;
    }
  }

  private static final class Service {
    private final PublicApi api;
    private final AtomicInteger scroll = new AtomicInteger();
    private Day day = Day.EMPTY;
    private int requests;
    private int token;
    private int uses;
    private int mishaps;
    private long limitedUntil;

    Service(PublicApi api) {
      this.api = api;
    }

    synchronized void begin(Day next) {
      day = next;
      requests = 0;
      mishaps = 0;
    }

    synchronized int mishaps() {
      return mishaps;
    }

    synchronized void serve(HttpExchange exchange) throws IOException {
      try (exchange) {
        Reply reply = reply(exchange);
        byte[] body = reply.json().getBytes(UTF_8);
        reply
            .headers()
            .forEach(
                (name, value) ->
                    exchange
                        .getResponseHeaders()
                        .add(name, value.replace("NOW+1", "" + limitedUntil)));
        boolean cut = day == Day.CUT_OFF && requests == 2;
        mishaps += cut ? 1 : 0;
        exchange.sendResponseHeaders(reply.status(), body.length);
        exchange.getResponseBody().write(body, 0, cut ? body.length / 2 : body.length);
        exchange.getResponseBody().flush();
      }
    }

    private Reply reply(HttpExchange exchange) throws IOException {
      byte[] body = exchange.getRequestBody().readAllBytes();
      String path = exchange.getRequestURI().getPath();
      if (path.equals("/token")) {
        uses = 0;
        return Reply.of("{'access_token': 't%d', 'expires_in': 3600}", ++token);
      }
      if (!("Bearer t" + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))
          || (day == Day.EXPIRING_TOKEN && uses++ >= 2)) {
        mishaps++;
        return api.expired();
      }
      long now = Instant.now().getEpochSecond();
      if (++requests == 2 && day == Day.RATE_LIMIT) {
        limitedUntil = now + 1;
      }
      if (now < limitedUntil) {
        mishaps++;
        return api.limit();
      }
      Map<String, String> query = new HashMap<>();
      for (String pair :
          Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "a=b").split("&", -1)) {
        query.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
      }
      String origin = "http://" + exchange.getRequestHeaders().getFirst("Host");
      return api.list()
          .apply(
              new PublicApi.Call(
                  origin, path, query, new ObjectMapper().readTree(body), day.items, scroll));
    }
  }

  static List<PublicApi> apis() {
    return PublicApi.all();
  }

  private Launcher.Result cli(String... arguments) throws Exception {
    return Launcher.runWith(
        dir,
        Map.of("SIGNALBOX_SERVER", SHARED.get().address(), "SIGNALBOX_NAMESPACE", namespace),
        arguments);
  }

  private HttpServer connect(Service service) throws Exception {
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", service::serve);
    server.start();
    String origin = "http://127.0.0.1:" + server.getAddress().getPort();
    ok("set", "connection", "set", "api", origin, "token-url=" + origin + "/token", "client-id=me");
    return server;
  }

  private void ok(String what, String... arguments) throws Exception {
    Launcher.Result result = cli(arguments);
    assertThat(result.exitCode()).as("%s: %s", what, result).isZero();
  }

  private List<String> table() throws Exception {
    List<String> rows = new ArrayList<>();
    try (var database = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve("db"));
        var tables = database.getMetaData().getTables(null, null, "t", null)) {
      if (tables.next()) {
        try (var query = database.createStatement();
            var result = query.executeQuery("select id || ' ' || name from t")) {
          while (result.next()) {
            rows.add(result.getString(1));
          }
        }
      }
    }
    return rows;
  }

  @ParameterizedTest
  @MethodSource("apis")
  void theTableEqualsTheServicesData(PublicApi api) throws Exception {
    String job =
        "version: 2\nstrict: true\nhttp:\n  via: api\n%sinto: {datasource: 'sqlite:%s', table: t, mode: merge, key: id}\n"
            .formatted(api.http().indent(2), dir.resolve("db"));
    assertThat(job.lines()).hasSizeLessThanOrEqualTo(12);
    Files.writeString(dir.resolve("job.yaml"), job);
    Service service = new Service(api);
    HttpServer server = connect(service);
    try {
      for (Day day : Day.values()) {
        service.begin(day);
        ok(day.name(), "run", "job.yaml");

        assertThat(table())
            .as(day.name())
            .containsExactlyInAnyOrderElementsOf(
                IntStream.range(0, day.items).mapToObj("i%d n%1$d"::formatted).toList());
        assertThat(service.mishaps() > 0)
            .as("%s has had its mishap", day)
            .isEqualTo(day.compareTo(Day.EXPIRING_TOKEN) >= 0);
      }
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          load: {file: 'api:issues', format: json}                | ONE_PAGE   | false
          load: {file: 'api:issues', format: json}                | FULL_PAGES | true
          load: {file: 'api:issues', format: json, partial: true} | FULL_PAGES | false
          transfer: {from: 'api:issues', to: issues.json}         | FULL_PAGES | true
          """)
  void aLocationThatLinksToAnotherPageWarns(String task, Day day, boolean warns) throws Exception {
    String into = task.startsWith("load") ? "\ninto: {artifact: issues.csv}" : "";
    Files.writeString(dir.resolve("job.yaml"), "version: 2\n" + task + into);
    Service service =
        new Service(
            apis().stream().filter(api -> api.name().equals("GitHub")).findFirst().orElseThrow());
    service.begin(day);
    HttpServer server = connect(service);
    try {
      Launcher.Result result = cli("run", "job.yaml");

      assertThat(result.exitCode()).as("%s", result).isZero();
      assertThat(result.toString().contains("warning: task job: issues links to a next page"))
          .as("%s", result)
          .isEqualTo(warns);
    } finally {
      server.stop(0);
    }
  }
}
