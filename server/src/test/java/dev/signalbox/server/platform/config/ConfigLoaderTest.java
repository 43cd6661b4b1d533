package dev.signalbox.server.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.server.platform.config.ConfigResult.Loaded;
import dev.signalbox.server.platform.config.ConfigResult.Rejected;
import dev.signalbox.worker.engine.docker.DockerHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigLoaderTest {
  @TempDir private Path dir;
  private final List<String> notices = new ArrayList<>();

  private ConfigResult load(String yaml, String... options) throws IOException {
    Path file = dir.resolve("server.yaml");
    Files.writeString(file, yaml);
    List<String> arguments = new ArrayList<>(List.of("--config", file.toString()));
    arguments.addAll(Arrays.asList(options));
    return ConfigLoader.load(arguments, notices::add);
  }

  private ServerConfig good(String yaml, String... options) throws IOException {
    ConfigResult result = load(yaml, options);
    assertThat(result).isInstanceOf(Loaded.class);
    return ((Loaded) result).config();
  }

  private List<String> problems(String yaml, String... options) throws IOException {
    ConfigResult result = load(yaml, options);
    assertThat(result).isInstanceOf(Rejected.class);
    return ((Rejected) result)
        .problems().stream().map(each -> each.toString().replace(dir + "/", "")).toList();
  }

  @Test
  void emptyConfigurationUsesDefaults() throws Exception {
    ServerConfig config = good("");
    assertThat(config.dataDir())
        .isEqualTo(Path.of(System.getProperty("user.home"), ".signalbox").toAbsolutePath());
    assertThat(config.listen().grpc()).hasToString("127.0.0.1:7070");
    assertThat(config.retention()).isEqualTo(Duration.ofDays(15));
    assertThat(config.outputMax()).hasToString("64MiB");
    assertThat(config.sql().outputMax()).hasToString("4GiB");
    assertThat(config.queues()).containsExactly(Map.entry("default", 10_000));
    assertThat(config.fake()).isFalse();
    assertThat(config.worker().envPass()).isEmpty();
    assertThat(config.worker().slots()).isGreaterThanOrEqualTo(4);
    assertThat(ConfigLoader.load(List.of())).isEqualTo(new Loaded(config, false));
  }

  @Test
  void theFileIsReadAndTheCommandLineWins() throws Exception {
    ServerConfig config =
        good(
            """
            # a comment
            data-dir: /srv/x
            retention: 30d
            http-hosts: [Box.example.org]
            output.max: 1MiB
            queues:
              etl: {concurrency: 8}
              a.b: {concurrency: 2}
              team-a/etl: {concurrency: 4}
              default:
                concurrency: 50
            worker:
              slots: 3
              env-pass: [LANG, TZ]
            limits:
              live-runs: 1_000
            fake: true
            """,
            "--output.max=2MiB",
            "--listen",
            "[::1]:0",
            "--worker.env-pass",
            "HOME,PATH",
            "--worker.labels=gpu,disk=ssd",
            "--docker.host=unix:///run/d.sock",
            "--queues.etl.concurrency",
            "9");
    assertThat(config.dataDir()).isEqualTo(Path.of("/srv/x"));
    assertThat(config.retention()).isEqualTo(Duration.ofDays(30));
    assertThat(config.outputMax().value()).isEqualTo(2L * 1024 * 1024);
    assertThat(config.listen().grpc()).isEqualTo(new Address("::1", 0)).hasToString("[::1]:0");
    assertThat(config.listen().httpHosts()).containsExactly("box.example.org");
    assertThat(config.queues())
        .isEqualTo(Map.of("etl", 9, "a.b", 2, "team-a/etl", 4, "default", 50));
    assertThat(config.worker())
        .isEqualTo(
            new ServerConfig.WorkerConfig(
                3,
                List.of("HOME", "PATH"),
                List.of("gpu", "disk=ssd"),
                Optional.of(DockerHost.parse("unix:///run/d.sock")),
                Optional.empty(),
                Map.of(),
                Duration.ofMinutes(5),
                Optional.empty()));
    assertThat(config.limits().liveRuns()).isEqualTo(1_000);
    assertThat(config.fake()).isTrue();
  }

  @Test
  void aDockerDaemonIsOnThisMachineUnlessTheNetworkIsTrusted() throws Exception {
    assertThat(good("docker.host: none").worker().docker()).isEmpty();
    assertThat(good("docker.host: tcp://127.0.0.1:2375").worker().docker()).isPresent();
    assertThat(String.join("\n", problems("docker.host: tcp://192.0.2.1:2375")))
        .contains("on another machine", "--trust-network true");
    assertThat(good("docker.host: tcp://192.0.2.1:2375", "--trust-network=true").worker().docker())
        .isPresent();
    assertThat(String.join("\n", problems("docker.host: /run/d.sock")))
        .contains("unix:///PATH nor tcp://HOST:PORT");
  }

  @Test
  void listeningOnTheNetworkRequiresTrustingIt() throws Exception {
    assertThat(String.join("\n", problems("listen: 0.0.0.0:7070")))
        .contains("anyone who reaches it can run commands here", "--trust-network true");
    ServerConfig config = good("{listen: '0.0.0.0:7070', trust-network: true}");
    assertThat(config.listen().grpc()).hasToString("0.0.0.0:7070");
  }

  private static AlertConfig alert(ServerConfig config, String name) {
    return Objects.requireNonNull(config.alerts().get(name));
  }

  @Test
  void parsesAlertChannelEventsAndJobs() throws Exception {
    ServerConfig config =
        good(
            """
            alerts:
              ops: {url: "env:HOOK", for: all, on: [failure, success], every: 5m}
              team: {url: "https://example.org/x", kind: slack, for: [a, b], every-run: true}
            """);
    assertThat(alert(config, "ops").channel())
        .isEqualTo(
            new AlertChannel(
                "ops",
                List.of(AlertEvent.FAILURE, AlertEvent.SUCCESS),
                List.of("all"),
                false,
                300_000));
    assertThat(alert(config, "team").channel())
        .isEqualTo(new AlertChannel("team", AlertEvent.USUAL, List.of("a", "b"), true, 60_000));
    assertThat(alert(config, "team").kind()).isEqualTo(AlertConfig.Kind.SLACK);
  }

  @Test
  void aMailServerMakesAnEmailChannelWhichNeedsAddresses() throws Exception {
    AlertConfig mail = alert(good("alerts: {m: {url: 'smtp://h', from: a@b, to: [c@d]}}"), "m");
    assertThat(mail.kind()).isEqualTo(AlertConfig.Kind.EMAIL);
    assertThat(mail.mail().to()).containsExactly("c@d");
    assertThat(problems("alerts: {m: {url: 'smtp://h'}}"))
        .singleElement()
        .asString()
        .contains("needs \"from\" and \"to\"");
  }

  @Test
  void dataSourcesHaveNamesAndReferencesToPasswords() throws Exception {
    ServerConfig config =
        good(
            """
            datasources:
              shop: {url: "postgresql://h:5432/shop", user: app, password: "env:SHOP"}
              a.b: {url: "sqlite:/srv/x.db"}
            """);
    assertThat(config.dataSources())
        .isEqualTo(
            Map.of(
                "shop", new DataSourceConfig("postgresql://h:5432/shop", "app", "env:SHOP"),
                "a.b", new DataSourceConfig("sqlite:/srv/x.db", "", "")));
  }

  @Test
  void aPasswordInTheConfigIsRejectedAndNotShown() throws Exception {
    List<String> problems =
        problems(
            """
            datasources:
              a: {url: "mysql://root:geheim@h/db"}
              b: {url: "mysql://h/db", password: geheim}
              default: {url: "sqlite:/x"}
              c: {url: shop, pasword: "env:X"}
            """);
    assertThat(problems).noneMatch(each -> each.contains("geheim"));
    assertThat(String.join("\n", problems))
        .contains("datasources.a.url: the value contains a password; set \"password: env:NAME\"")
        .contains("datasources.b.password: the value is neither env:NAME nor file:/PATH")
        .contains("datasources.default.url: has an invalid name")
        .contains("datasources.c.url: the value is not a URL")
        .contains("unknown key \"datasources.c.pasword\". Did you mean")
        .hasLineCount(5);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{ca: /ca.pem} | armada.ca: requires TLS; also set armada.tls to true",
        "{password: env:A} | armada.password: requires a user; also set armada.user",
        "{user: me, password: env:A, token-command: [a]}"
            + " | armada.user: conflicts with armada.token-command; remove one of them"
      })
  void armadaSettingsMustBeConsistent(String armada, String problem) throws Exception {
    assertThat(problems("armada: " + armada))
        .singleElement()
        .asString()
        .endsWith("SB-CONFIG-002: " + problem);
  }

  @Test
  void joiningServerUsesTheNextPortsByDefault() throws Exception {
    assertThat(good("data-dir: " + dir.resolve("new"), "--join", "127.0.0.1:7070").listen().grpc())
        .hasToString("127.0.0.1:7070+")
        .satisfies(next -> assertThat(next.ports()).startsWith(7070, 7071).hasSize(10));
    assertThat(good("join: [a:1]\nlisten: 127.0.0.1:65530+").listen().grpc().ports()).hasSize(6);
    assertThat(good("join: [a:1]\nlisten: 127.0.0.1:7").listen().grpc().ports()).containsExactly(7);
  }

  @Test
  void joinedServerReusesItsAddress() throws Exception {
    Files.writeString(dir.resolve("member"), "nkrnkh\n");
    String data = "data-dir: " + dir;
    assertThat(good(data).listen().grpc()).hasToString("127.0.0.1:7070+");
    Files.writeString(dir.resolve("server.address.last"), "127.0.0.1:7071\n127.0.0.1:7081\n");
    assertThat(good(data).listen().grpc()).hasToString("127.0.0.1:7071");
    Files.writeString(dir.resolve("member"), "n1\n");
    assertThat(good(data).listen().grpc()).hasToString("127.0.0.1:7070");
  }

  @Test
  void localServerUsesFreePortsByDefault() throws Exception {
    ConfigResult result = load("", "--local", "--http", "127.0.0.1:99");
    assertThat(result)
        .isInstanceOfSatisfying(
            Loaded.class,
            loaded -> {
              assertThat(loaded.local()).isTrue();
              assertThat(loaded.config().listen().grpc()).hasToString("127.0.0.1:0");
              assertThat(loaded.config().listen().http()).hasToString("127.0.0.1:99");
            });
  }

  @Test
  void reportsAllProblemsWithTheirPositions() throws Exception {
    assertThat(
            problems(
                """
                retension: 30d
                output:
                  max: 64
                worker: {slots: many, env-pass: ["A B"]}
                disk.free-min: 1KiB
                fake: yes
                queues:
                  "x y": {concurrency: 1}
                  z: {concurrency: 0}
                sql: 5
                """,
                "--lisen",
                "x"))
        .containsExactly(
            "--lisen: SB-CONFIG-001: unknown key \"lisen\". Did you mean \"listen\"?",
            "server.yaml:1:1: SB-CONFIG-001: unknown key \"retension\". Did you mean"
                + " \"retention\"?",
            "server.yaml:3:3: SB-CONFIG-002: output.max: \"64\" is not between 64KiB and 1TiB",
            "server.yaml:4:10: SB-CONFIG-002: worker.slots: \"many\" is not a whole number from 0"
                + " to 100000",
            "server.yaml:4:23: SB-CONFIG-002: worker.env-pass: \"A B\" is not a valid environment"
                + " variable name",
            "server.yaml:5:1: SB-CONFIG-002: disk.free-min: \"1KiB\" is not between 16MiB and 1TiB",
            "server.yaml:6:1: SB-CONFIG-002: fake: \"yes\" is neither true nor false",
            "server.yaml:8:11: SB-CONFIG-002: queues.x y.concurrency: has an invalid name: \"x y\";"
                + " use letters, digits, _, -, .",
            "server.yaml:9:7: SB-CONFIG-002: queues.z.concurrency: \"0\" is not a whole number from"
                + " 1 to 1000000",
            "server.yaml:10:1: SB-CONFIG-002: sql is a section; it takes keys, not a value");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[1, 2]",
        "just text",
        "a: [",
        "\tretention: 1d",
        "retention: 1d\nretention: 2d",
        "output: {max: 1MiB}\noutput.max: 2MiB",
        "retention: [1d]",
        "retention:",
        "retention: {x: {y: {z: 1}}}",
        "local.idle-timeout: *a",
        "worker: {env-pass: [[A]]}",
        "retention: 1d\n---\nretention: 1d",
        "listen: 7070",
        "listen: ::1:7070",
        "listen: a:70000",
        "retention: -1d",
        "retention: 99999999999999999999d",
        "output.max: 999999999999999TiB",
        "data-dir: ''",
        "log.level: LOUD",
        "http-hosts: ['a:80']",
        "\"\u0001\": 1",
        "a: {a: {a: {a: {a: {a: {a: {a: {a: {a: 1}}}}}}}}}",
      })
  void invalidFilesAreRejectedWithAPosition(String yaml) throws Exception {
    assertThat(problems(yaml))
        .isNotEmpty()
        .allSatisfy(
            problem ->
                assertThat(problem).matches("(?s)server\\.yaml(:\\d+:\\d+)?: SB-CONFIG-00.*"));
  }

  @Test
  void aliasesAndEmptyDocumentsAreAccepted() throws Exception {
    assertThat(good("retention: &a 1h\nlease: *a").cluster().lease())
        .isEqualTo(Duration.ofHours(1));
    for (String empty : List.of("# nothing set\n", "---\n", "~", "{}")) {
      assertThat(good(empty)).isEqualTo(good(""));
    }
  }

  @Test
  void structuralErrorsNameTheirPosition() throws Exception {
    assertThat(problems("lease: 5s\nworker: {labels: [[a]]}\nlease: 6s\n---\nlease: 7s"))
        .containsExactlyInAnyOrder(
            "server.yaml:2:19: SB-CONFIG-003: worker.labels takes a list of plain values",
            "server.yaml:3:1: SB-CONFIG-003: lease is set twice, first at server.yaml:1:1",
            "server.yaml:4:1: SB-CONFIG-003: the file has a second YAML document; merge it into the"
                + " first");
  }

  @Test
  void aMissingFileAndStrayArgumentsAreRejected() {
    assertThat(ConfigLoader.load(List.of("--config", dir + "/none", "stray", "--listen")))
        .isInstanceOfSatisfying(
            Rejected.class,
            rejected ->
                assertThat(rejected.problems())
                    .extracting(ConfigProblem::where)
                    .containsExactlyInAnyOrder(dir + "/none", "stray", "--listen"));
  }

  @Test
  void sizesAndAddressesRoundTrip() {
    for (String text : List.of("0B", "1023B", "1KiB", "64MiB", "3GiB", "1025KiB")) {
      assertThat(ByteCount.parse(text)).hasToString(text);
    }
    assertThat(ByteCount.parse("1024 KiB")).hasToString("1MiB");
    assertThatThrownBy(() -> ByteCount.parse("64mb")).hasMessageContaining("512MiB");
    assertThat(Address.parse("[::1]:5")).hasToString("[::1]:5");
  }

  @Test
  void theReferenceHasEveryKeyWithItsDefaultAndNoOther() throws Exception {
    Map<String, String> keys = new TreeMap<>(ConfigLoader.defaults());
    // Config sections with a user-chosen NAME have different keys for https and smtp URLs, so
    // collect the keys of both.
    for (String url : List.of("https://example.org", "smtp://example.org")) {
      Settings settings =
          new Settings(
              keys.keySet().stream()
                  .filter(key -> key.contains("NAME"))
                  .map(key -> new Settings.Given(key, List.of(url), false, "test"))
                  .toList());
      ServerConfig.from(settings);
      settings.keys().forEach(key -> keys.putIfAbsent(key, ""));
    }
    assertThat(reference("Keys")).isEqualTo(keys);
  }

  @Test
  void theReferenceHasTheOptionsThatAreNotKeys() throws Exception {
    Stream<String> ofWorker = ConfigLoader.WORKER_OPTIONS.stream().map(name -> "--" + name);
    assertThat(reference("Options").keySet())
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(Stream.of("--config", "--local", "--help"), ofWorker).toList());
  }

  @Test
  void theReferenceHasTheVariablesOfTheLauncher() throws Exception {
    // The packaged launcher script lists its variables in its first comment.
    String launcher =
        Files.readString(Path.of("../bin/signalbox"))
            + Files.readString(Path.of("../build/package/signalbox.sh")).split("\n[^#]", 2)[0];
    List<String> variables =
        Pattern.compile("SIGNALBOX_[A-Z_]+")
            .matcher(launcher)
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(reference("Environment variables").keySet())
        .filteredOn(name -> name.startsWith("SIGNALBOX_"))
        .hasSameElementsAs(variables);
  }

  /** Parses a section's tables in configuration.md into a map from name to default value. */
  private static Map<String, String> reference(String heading) throws IOException {
    String page = Files.readString(Path.of("../docs/reference/configuration.md"));
    String section = page.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    Map<String, String> rows = new TreeMap<>();
    Matcher row = Pattern.compile("(?m)^\\| `([^` ]+)[^|]*\\| (?:`([^`]*)`)?").matcher(section);
    while (row.find()) {
      assertThat(rows.put(row.group(1), Objects.requireNonNullElse(row.group(2), "")))
          .as("a second row for %s", row.group(1))
          .isNull();
    }
    return rows;
  }

  @Test
  void deprecatedKeysAreAcceptedWithANotice() throws Exception {
    Loaded loaded = (Loaded) load("worker: {grace: 30s}", "--limits.pending-proposals", "500");
    assertThat(loaded.config()).isEqualTo(good(""));
    assertThat(notices)
        .satisfiesExactly(
            notice ->
                assertThat(notice).contains("server.yaml:1:10: notice: worker.grace has no effect"),
            notice ->
                assertThat(notice).contains("notice: limits.pending-proposals has no effect"));
    assertThat(problems("worker: {grace: soon}"))
        .singleElement()
        .asString()
        .contains("SB-CONFIG-002");
  }
}
