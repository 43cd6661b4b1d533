package dev.signalbox.kubernetes.pod;

import static dev.signalbox.kubernetes.pod.FakeApiServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.signalbox.worker.engine.container.HostPrograms;
import dev.signalbox.worker.engine.tck.Recorder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A kubeconfig means what it means to kubectl, or is rejected with the reason. */
@Tag("slow")
final class KubeconfigTest {
  private static final String PLUGIN =
      "exec: {apiVersion: client.authentication.k8s.io/v1, command: ./plugin";

  @TempDir Path temp;
  private final FakeApiServer server = new FakeApiServer(this::handle);
  private final String http = "server: 'http://" + server.address() + "'";
  private volatile Headers headers = new Headers();
  private volatile String subject = "";

  KubeconfigTest() throws IOException {}

  @AfterEach
  void stop() {
    server.close();
  }

  private void handle(HttpExchange exchange) throws IOException {
    headers = exchange.getRequestHeaders();
    if (exchange instanceof HttpsExchange tls) {
      subject = tls.getSSLSession().getPeerPrincipal().getName();
    }
    reply(exchange, "Bearer revoked".equals(headers.getFirst("Authorization")) ? 401 : 200, "{}");
  }

  private ClusterConnection connect(String cluster, String user) throws IOException {
    return new ClusterConnection(
        Optional.of(FakeApiServer.kubeconfig(temp, cluster, user)), client -> {});
  }

  private static boolean succeeds(ClusterConnection connection) {
    try {
      return connection.client().raw("/version") != null;
    } catch (KubernetesClientException e) {
      return false;
    }
  }

  private void plugin(String script) throws IOException {
    Path file = Files.writeString(temp.resolve("plugin"), "#!/bin/sh\ncd \"${0%/*}\"\n" + script);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void aPluginMayWarnAndGetsItsArgumentsVerbatimAndRunsOnce() throws Exception {
    plugin(
        """
        echo warning >&2
        echo "$KUBERNETES_EXEC_INFO" >> info
        echo '{"status": {"token": "'"$1$V"'"}}'
        """);
    String user =
        PLUGIN + ", args: ['$a;b'], env: [{name: V, value: c}], provideClusterInfo: true}";
    try (ClusterConnection connection = connect(http, user)) {
      connection.client().raw("/version");
      connection.client().raw("/version");
    }
    assertThat(headers.getFirst("Authorization")).isEqualTo("Bearer $a;bc");
    assertThat(Files.readAllLines(temp.resolve("info")))
        .singleElement()
        .asString()
        .contains("\"interactive\":false", server.address());
  }

  @Test
  void aTokenFileIsReadAgainWhenItsTokenIsRejected() throws Exception {
    Files.writeString(temp.resolve("token"), "revoked\n");
    try (ClusterConnection connection = connect(http, "tokenFile: token")) {
      assertThat(succeeds(connection)).isFalse();
      Files.writeString(temp.resolve("token"), "renewed\n");
      new Recorder(() -> {}).await(() -> succeeds(connection));
    }
    assertThat(headers.getFirst("Authorization")).isEqualTo("Bearer renewed");
  }

  @Test
  void impersonationIsSent() throws Exception {
    try (ClusterConnection connection = connect(http, "token: t, as: etl, as-groups: [a]")) {
      connection.client().raw("/version");
    }
    assertThat(headers.getFirst("Impersonate-User")).isEqualTo("etl");
    assertThat(headers.getFirst("Impersonate-Group")).isEqualTo("a");
  }

  @Test
  void anHttpProxyIsUsedForAnHttpsServer() throws Exception {
    String proxy = "http://" + server.address();
    Path file =
        FakeApiServer.kubeconfig(
            temp, "server: 'https://api.invalid', proxy-url: '" + proxy + "'", "");
    assertThat(Kubeconfig.read(Optional.of(file)).client().getHttpsProxy()).isEqualTo(proxy);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "|tokenFile: absent|absent does not exist",
        "|as: a, as-uid: u|as-uid is not supported",
        "|" + PLUGIN + "}|failed with exit code 3: log in again",
        "|" + PLUGIN + ", interactiveMode: Always}|has no terminal",
        "|" + PLUGIN + "-absent, installHint: install it}|install it",
        ", proxy-url: \"socks5://127.0.0.1:1\"|token: t|not socks5://"
      })
  void rejectsUnusableKubeconfigWithCause(@Nullable String cluster, String user, String cause)
      throws Exception {
    plugin("echo log in again >&2; exit 3");
    try (ClusterConnection connection = connect(http + Kubeconfig.text(cluster), user)) {
      assertThatThrownBy(connection::client).hasMessageContaining(cause);
    }
  }

  @Test
  void tlsServerNameIsVerifiedAndAnExpiredClientCertificateIsReplaced() throws Exception {
    certificate("first");
    certificate("second");
    plugin(
        """
        name=$(cat name)
        printf '{"status": {"clientCertificateData": "%s", "clientKeyData": "%s", %s}}' \\
          "$(awk '{printf "%s\\\\n", $0}' $name.crt)" "$(awk '{printf "%s\\\\n", $0}' $name.key)" \\
          '"expirationTimestamp": "2000-01-01T00:00:00Z"'
        """);
    Files.writeString(temp.resolve("name"), "first");
    try (FakeApiServer tls = new FakeApiServer(httpsServer(), this::handle)) {
      String cluster =
          "server: 'https://%s', certificate-authority: first.crt, tls-server-name: "
              .formatted(tls.address());
      try (ClusterConnection connection = connect(cluster + "other.internal", PLUGIN + "}")) {
        KubernetesClient client = connection.client();
        assertThatThrownBy(() -> client.raw("/version"))
            .hasStackTraceContaining("not valid for tls-server-name other.internal");
      }
      try (ClusterConnection connection = connect(cluster + "api.internal", PLUGIN + "}")) {
        connection.client().raw("/version");
        assertThat(subject).isEqualTo("CN=first");
        Files.writeString(temp.resolve("name"), "second");
        new Recorder(() -> {}).await(() -> succeeds(connection) && subject.equals("CN=second"));
      }
    }
  }

  /** Writes a self-signed NAME.crt for api.internal, and NAME.key. */
  private void certificate(String name) throws Exception {
    Path store = temp.resolve(name + ".p12");
    HostPrograms.run(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-keyalg",
            "RSA",
            "-keysize",
            "2048",
            "-alias",
            name,
            "-dname",
            "CN=" + name,
            "-ext",
            "san=dns:api.internal",
            "-storepass",
            "secret",
            "-keystore",
            store.toString()));
    char[] password = "secret".toCharArray();
    KeyStore keys = KeyStore.getInstance(store.toFile(), password);
    pem(name + ".crt", "CERTIFICATE", keys.getCertificate(name).getEncoded());
    pem(name + ".key", "PRIVATE KEY", keys.getKey(name, password).getEncoded());
  }

  private void pem(String file, String type, byte[] der) throws IOException {
    Files.writeString(
        temp.resolve(file),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(type, Base64.getEncoder().encodeToString(der)));
  }

  /** A server that presents first.crt, and requires a client certificate but accepts any. */
  private HttpsServer httpsServer() throws Exception {
    Config keys = Config.empty();
    keys.setClientCertFile(temp.resolve("first.crt").toString());
    keys.setClientKeyFile(temp.resolve("first.key").toString());
    keys.setTrustCerts(true);
    HttpsServer https = HttpsServer.create(FakeApiServer.ANY_PORT, 0);
    https.setHttpsConfigurator(
        new HttpsConfigurator(SSLUtils.sslContext(keys)) {
          @Override
          public void configure(HttpsParameters parameters) {
            var tls = getSSLContext().getDefaultSSLParameters();
            tls.setNeedClientAuth(true);
            parameters.setSSLParameters(tls);
          }
        });
    return https;
  }
}
