package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Ports;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An organization's own certificates, as OpenSSL makes them, and a proxy that terminates TLS. */
@Tag("slow")
@Tag("proxy")
class OwnCertificatesTest {
  @TempDir Path temp;

  private String sh(String script) throws Exception {
    return Shell.run("set -e; cd \"$0\"; " + script, temp.toString()).orThrow();
  }

  private String path(String name) {
    return temp.resolve(name).toString();
  }

  /** A root CA, and two server certificates with keys in OpenSSL's older EC and RSA forms. */
  @BeforeEach
  void issue() throws Exception {
    Shell.assumeInstalled("openssl");
    Shell.assumeInstalled("curl");
    sh(
        """
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout root.key -out root.pem -addext keyUsage=keyCertSign
        openssl ecparam -name prime256v1 -genkey -out first.key
        openssl genrsa -traditional -out second.key 2048
        for name in first second; do
          openssl req -x509 -key $name.key -subj /CN=$name -CA root.pem -CAkey root.key -out $name.pem \\
            -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost
        done
        cp first.pem tls.pem; cp first.key tls.key
        """);
  }

  private String subjectAt(String address) throws Exception {
    return sh("openssl s_client -alpn h2,http/1.1 -connect "
            + address
            + " </dev/null 2>&1 | grep -a ^subject=")
        .replace(" ", "")
        .strip();
  }

  private Launcher.Result cli(String server, String token, String ca, String... arguments)
      throws Exception {
    return Launcher.runWith(
        temp,
        Map.of("SIGNALBOX_SERVER", server, "SIGNALBOX_TOKEN", token, "SIGNALBOX_CA_CERT", ca),
        arguments);
  }

  @Test
  void usersGetTheConfiguredCertificateWhichIsReloadedAndNodesKeepTheirOwn() throws Exception {
    Path dataDir = temp.resolve("a");
    String admin = Launcher.run("auth", "init", "--data-dir", dataDir.toString()).out().strip();
    try (TestServer server =
        TestServer.spawn(dataDir, "--tls.cert", path("tls.pem"), "--tls.key", path("tls.key"))) {
      String byName = server.address().replace("127.0.0.1", "localhost");
      assertThat(cli(byName, admin, "root.pem", "whoami").out())
          .contains("admin in all namespaces");
      assertThat(cli(byName, admin, "", "whoami").err())
          .contains("SB-TLS-495", "CN=root", "--ca-cert");
      assertThat(cli(server.address(), admin, "root.pem", "whoami").err())
          .contains("SB-TLS-495", "127.0.0.1", "use a name");

      sh("cp second.pem tls.pem");
      Await.until(
          "the mismatch is noticed",
          () -> SecuredServer.logOf(dataDir).contains("does not belong"));
      assertThat(subjectAt(server.address())).isEqualTo("subject=CN=first");
      sh("cp second.key tls.key");
      Await.until(
          "the new certificate is served",
          () -> subjectAt(server.address()).equals("subject=CN=second"));
      assertThat(subjectAt(server.httpAddress())).isEqualTo("subject=CN=second");

      String join =
          Launcher.run("auth", "join-token", "worker", "--data-dir", dataDir.toString())
              .out()
              .strip();
      try (WorkerProcess _ =
          WorkerProcess.start(
              temp.resolve("w"), "--join", server.address(), "--join-token", join)) {
        Await.until(
            "the worker is ready",
            () -> SecuredServer.logOf(temp.resolve("w")).contains("ready worker="));
      }
      server.killSupervisor();
    }
  }

  @Test
  void anOwnCaIssuesTheClustersCertificatesAndAProxyCanTerminateTls() throws Exception {
    Shell.assumeInstalled("haproxy");
    sh(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=jobs -CA root.pem -CAkey root.key -keyout ca.key -out ca.pem -addext keyUsage=critical,keyCertSign; cat first.pem first.key >jobs.pem; cat ca.pem root.pem >chain.pem");
    Path dataDir = temp.resolve("a");
    Launcher.Result init =
        Launcher.run(
            "auth",
            "init",
            "--data-dir",
            dataDir.toString(),
            "--ca-cert",
            path("ca.pem"),
            "--ca-key",
            path("ca.key"));
    assertThat(init.exitCode()).as(init.err()).isZero();
    String admin = init.out().strip();
    int grpc = Ports.reserve();
    int http = Ports.reserve();
    try (TestServer server = TestServer.spawn(dataDir)) {
      String curl =
          "curl -sS --noproxy '*' --cacert root.pem -H 'Authorization: Bearer "
              + admin
              + "' https://%s/v1/auth/whoami";
      assertThat(sh(curl.formatted(server.httpAddress()))).contains("\"name\":\"admin\"");

      String config = haproxyConfig(server, grpc, http);
      Process proxy =
          new ProcessBuilder(
                  "haproxy",
                  "-db",
                  "-f",
                  Files.writeString(temp.resolve("haproxy.cfg"), config).toString())
              .inheritIO()
              .start();
      try {
        Await.until(
            "the proxy forwards",
            () ->
                sh(curl.formatted("localhost:" + http) + " || true")
                    .contains("\"name\":\"admin\""));
        assertThat(cli("localhost:" + grpc, admin, "root.pem", "whoami").out())
            .contains("admin in all namespaces");
      } finally {
        proxy.destroyForcibly().waitFor();
      }
      server.killSupervisor();
    }
  }

  private String haproxyConfig(TestServer server, int grpc, int http) throws IOException {
    return Files.readString(Launcher.root().resolve("deploy/haproxy-tls.cfg"))
        .replaceAll(" +server [bc] .*\n", "")
        .replace("10.0.0.1:7070", server.address())
        .replace("10.0.0.1:7080", server.httpAddress())
        .replace("port 7080", "port " + server.httpAddress().replaceFirst(".*:", ""))
        .replace("bind :7070", "bind 127.0.0.1:" + grpc)
        .replace("bind :7080", "bind 127.0.0.1:" + http)
        .replace("/etc/haproxy/signalbox-ca.pem", path("chain.pem"))
        .replace("/etc/haproxy/", temp + "/");
  }
}
