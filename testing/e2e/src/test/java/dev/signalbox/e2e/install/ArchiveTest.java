package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.signalbox.e2e.sql.NativeStatements;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tar.gz, read-only and as the user "nobody", without Java or the checkout. */
@Tag("slow")
@Tag("packages")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // The fields are set in start(), which JUnit runs first.
class ArchiveTest {
  private static final String CERTIFICATES =
      """
      set -e
      cd "$0"
      for name in trusted untrusted; do
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name \
          -addext subjectAltName=IP:127.0.0.1 -keyout $name.key -out $name.pem
        openssl pkcs12 -export -in $name.pem -inkey $name.key -passout pass:test -out $name.p12
      done
      cat /etc/ssl/certs/ca-certificates.crt trusted.pem >bundle.pem
      chmod 644 bundle.pem
      """;

  private final List<HttpsServer> receivers = new ArrayList<>();
  private Path directory;
  private Path prefix;
  private BareMachine machine;

  @BeforeAll
  @Timeout(800)
  void start(@TempDir Path temporary) throws Exception {
    HostPrograms.requireAsRoot("openssl", "curl", "script");
    directory = temporary;
    Path opt = Files.createDirectory(directory.resolve("R&D tools"));
    Shell.run("tar -xf \"$0\" -C \"$1\"", Packages.tar().toString(), opt.toString()).orThrow();
    prefix = opt.resolve(Packages.tar().getFileName().toString().replace(".tar.gz", ""));
    Shell.run(CERTIFICATES, directory.toString()).orThrow();
    machine = new BareMachine(directory.resolve("home"), prefix);
    machine.startServer(
        "SSL_CERT_FILE=" + directory + "/bundle.pem JAVA_HOME=/opt/other-java",
        "--worker.env-pass JAVA_HOME --alerts.trusted.url %s --alerts.untrusted.url %s"
            .formatted(receiver("trusted"), receiver("untrusted")));
  }

  @AfterAll
  void stop() throws IOException {
    receivers.forEach(receiver -> receiver.stop(0));
    if (machine != null) {
      machine.close();
    }
  }

  @Test
  void itHasOneTopDirectoryAndAChecksum() throws Exception {
    assertThat(directory.resolve("R&D tools").toFile().list())
        .singleElement()
        .asString()
        .matches("signalbox-" + Pattern.quote(Packages.version()) + "-linux-(amd64|arm64)");
    String check = "cd \"${0%/*}\" && grep -F .tar.gz SHA256SUMS | sha256sum --check";
    assertThat(Shell.run(check, Packages.tar().toString()).orThrow()).endsWith(".tar.gz: OK\n");
  }

  @Test
  void theFirstCommandStartsALocalServerAndRunsTheWeatherExample() throws Exception {
    try (BareMachine fresh = new BareMachine(directory.resolve("fresh"), prefix)) {
      assertThat(fresh.run("java -version").exitCode()).isNotZero();
      assertThat(fresh.run("ls \"$0/dev\"", Launcher.root().toString()).exitCode()).isNotZero();
      assertThat(fresh.run("touch \"$PREFIX/file\"").output()).contains("Read-only file system");
      assertThat(
              fresh.run("signalbox run \"$PREFIX/share/signalbox/examples/weather.sql\"").orThrow())
          .contains("2012-07-23", "r1 SUCCEEDED")
          .doesNotContain("WARNING");
    }
  }

  @Test
  void tasksDoNotGetThePrivateRuntimeAsJavaHome() throws Exception {
    assertThat(machine.run("signalbox run -- printenv JAVA_HOME 2>/dev/null").orThrow())
        .contains("/opt/other-java")
        .doesNotContain("runtime");
  }

  @Test
  void itRendersAJinjaTemplateInAnotherLocale() throws Exception {
    String script =
        """
        cat >month.txt.j2 <<'END'
        {{ '2026-03-01T00:00:00+0000' | strtotime("yyyy-MM-dd'T'HH:mm:ssZ") | datetimeformat('%B', 'UTC', 'de-DE') }}
        END
        printf '%s\\n' 'name: month' 'assets: [month.txt.j2]' 'script: cat "$SIGNALBOX_ASSETS/month.txt"' >month.yaml
        signalbox run month.yaml
        """;
    assertThat(machine.run(script).orThrow()).contains("März");
  }

  @Test
  void theSqlPromptWorksOnATerminal() throws Exception {
    String script =
        """
        mkfifo keys
        TERM=xterm script -qfec 'stty cols 100 rows 30; signalbox sql' screen <keys >/dev/null &
        exec 3>keys
        await() { until grep -qs "$1" screen; do kill -0 $! || { cat screen; exit 1; }; sleep 0.1; done; }
        await '> '
        printf 'select 6000 * 7 as answer;\\r' >&3
        await '42000'
        cat screen
        kill $!
        """;
    assertThat(machine.run(script).orThrow()).contains("42000").doesNotContain("dumb terminal");
  }

  @Test
  void itTrainsAModelAndSolvesAProblem() throws Exception {
    assertThat(machine.run("signalbox sql -e \"$0\"", NativeStatements.PROGRAM).orThrow())
        .contains(NativeStatements.RESULT);
  }

  @Test
  void itServesTheWebUi() throws Exception {
    String script =
        """
        ui=http://$(sed -n 2p data/server.address)/ui
        curl -fsS $ui/ | tee page
        curl -fsS "$ui/$(grep -om 1 'assets/[^"]*/preact.mjs' page)"
        """;
    assertThat(machine.run(script).orThrow()).contains("<title>", "export{");
  }

  @Test
  void itSecuresAServerWithTls() throws Exception {
    try (BareMachine secured = new BareMachine(directory.resolve("secured"), prefix)) {
      secured.startServer("", "");
      String script =
          """
          signalbox auth init --server "$(head -n 1 data/server.address)" >/dev/null
          signalbox namespace policy set default --user server
          signalbox run -- echo over TLS
          curl -sk -o /dev/null -w 'status %{http_code}' "https://$(sed -n 2p data/server.address)/v1/runs"
          """;
      assertThat(secured.run(script).orThrow()).contains("over TLS", "status 401");
    }
  }

  @Test
  void outgoingConnectionsTrustOnlyThePemBundle() throws Exception {
    assertThat(machine.run("signalbox alerts test trusted").orThrow()).contains("204");
    Shell.Result rejected = machine.run("signalbox alerts test untrusted");
    assertThat(rejected.exitCode()).as(rejected.output()).isEqualTo(1);
    assertThat(rejected.output()).containsIgnoringCase("certif");
  }

  /** Starts a webhook receiver with the named certificate, and returns its URL. */
  private String receiver(String name) throws Exception {
    char[] password = "test".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(directory.resolve(name + ".p12").toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receivers.add(server);
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    return "https://127.0.0.1:" + server.getAddress().getPort();
  }
}
