package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.MockCloud;
import dev.signalbox.e2e.support.S3Server;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The AWS SDK's credential chain, and a bucket behind TLS. No test can reach a metadata service.
 */
@Tag("slow")
@Tag("s3")
class S3CredentialsTest {
  @TempDir Path temp;

  private Map<String, String> chain(String endpoint, Map<String, String> more) {
    Map<String, String> all = new TreeMap<>();
    List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
        .forEach(name -> all.put(name, ""));
    all.put("SIGNALBOX_S3_CREDENTIALS", "aws-chain");
    all.put("AWS_ENDPOINT_URL", endpoint);
    all.put("AWS_REGION", "us-east-1");
    all.put("AWS_EC2_METADATA_DISABLED", "true");
    all.put("AWS_CONFIG_FILE", temp.resolve("config").toString());
    all.put("AWS_SHARED_CREDENTIALS_FILE", temp.resolve("credentials").toString());
    all.putAll(more);
    return all;
  }

  /** Starts a TLS-terminating proxy for a port, with the certificate in ca.pem. */
  private ServerSocket tlsBefore(int port) throws Exception {
    Shell.Result made =
        Shell.run(
            """
            cd "$0" && openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out ca.pem -subj /CN=s3 -addext subjectAltName=IP:127.0.0.1 &&
            openssl pkcs12 -export -inkey key.pem -in ca.pem -out tls.p12 -passout pass:test
            """,
            temp.toString());
    assertThat(made.exitCode()).as(made.output()).isZero();
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(
        KeyStore.getInstance(temp.resolve("tls.p12").toFile(), "test".toCharArray()),
        "test".toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    ServerSocket listener =
        context.getServerSocketFactory().createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    inBackground(
        () -> {
          while (true) {
            Socket client = listener.accept();
            Socket bucket = new Socket(InetAddress.getLoopbackAddress(), port);
            relay(client, bucket);
            relay(bucket, client);
          }
        });
    return listener;
  }

  private static void relay(Socket from, Socket to) {
    inBackground(
        () -> {
          try (to;
              InputStream in = from.getInputStream()) {
            return in.transferTo(to.getOutputStream());
          }
        });
  }

  /** Runs a callable on a virtual thread, ignoring the exception when its socket is closed. */
  private static void inBackground(Callable<Long> work) {
    Thread.startVirtualThread(new FutureTask<>(work));
  }

  @Test
  void aBackupGoesOverHttpsWithAProfile() throws Exception {
    Files.writeString(
        temp.resolve("credentials"),
        "[backups]\naws_access_key_id = test-access\naws_secret_access_key = test-secret\n");
    try (S3Server s3 = new S3Server(temp.resolve("s3"));
        ServerSocket tls = tlsBefore(s3.port())) {
      String endpoint = "https://127.0.0.1:" + tls.getLocalPort();
      String ca = temp.resolve("ca.pem").toString();
      Map<String, String> variables = chain(endpoint, Map.of("AWS_PROFILE", "backups"));
      try (TestServer server =
          TestServer.spawnWith(
              variables,
              temp.resolve("data"),
              "--s3.endpoint",
              endpoint,
              "--s3.ca-file",
              ca,
              "--s3.credentials",
              "aws-chain")) {
        Launcher.Result backup =
            Launcher.run("backup", "s3://signalbox/once", "--server", server.address());
        assertThat(backup.exitCode()).as(backup.err()).isZero();
      }
      String[] restore = {"restore", "s3://signalbox/once", "--data-dir=restored"};
      assertThat(Launcher.runWith(temp, variables, restore).err()).contains("certif");
      variables.put("AWS_CA_BUNDLE", ca);
      Launcher.Result restored = Launcher.runWith(temp, variables, restore);
      assertThat(restored.exitCode()).as(restored.err()).isZero();
    }
  }

  @Test
  void webIdentityAndAPodsRoleSignRequests() throws Exception {
    try (MockCloud cloud = new MockCloud("")) {
      String token = Files.writeString(temp.resolve("token"), "jwt").toString();
      Map<String, Map<String, String>> sources =
          Map.of(
              "KEY-OF-web",
                  Map.of(
                      "AWS_WEB_IDENTITY_TOKEN_FILE", token, "AWS_ROLE_ARN", MockCloud.ROLE + "web"),
              "KEY-OF-pod",
                  Map.of("AWS_CONTAINER_CREDENTIALS_FULL_URI", cloud.url() + "/pod-credentials"));
      for (var source : sources.entrySet()) {
        cloud.signatures.clear();
        Launcher.Result result =
            Launcher.runWith(
                temp,
                chain(cloud.url(), source.getValue()),
                "restore",
                "s3://signalbox/b",
                "--data-dir=restored");
        assertThat(cloud.signatures)
            .as(result.err())
            .isNotEmpty()
            .allMatch(each -> each.contains(source.getKey()));
      }
    }
  }
}
