package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.operations.BackupTest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Ports;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.ThreeServers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the load balancer configurations in deploy/ on real proxies, with a 6 s idle timeout. */
@Tag("slow")
@Tag("proxy")
public class LoadBalancerTest {
  @TempDir Path temp;
  private final int grpcPort = Ports.reserve();
  private final int httpPort = Ports.reserve();

  private ThreeServers start() throws Exception {
    Shell.assumeInstalled("curl");
    return ThreeServers.spawn(temp, "--http-hosts", "jobs.test");
  }

  private String shipped(String name, ThreeServers servers) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String line : Files.readAllLines(Launcher.root().resolve("deploy").resolve(name))) {
      for (int i = 0; i < 3; i++) {
        String host = "10.0.0." + (i + 1);
        String http = servers.get(i).httpAddress();
        if (line.contains(host)) {
          line =
              line.replace(host + ":7070", servers.get(i).address())
                  .replace(host + ":7080", http)
                  .replace("port 7080", "port " + http.substring(http.indexOf(':') + 1));
        }
      }
      text.append(line).append('\n');
    }
    return text.toString()
        .replaceAll("(bind :|listen )7070", "$1" + "LOCAL:" + grpcPort)
        .replaceAll("(bind :|listen )7080", "$1" + "LOCAL:" + httpPort)
        .replaceAll(":?LOCAL", "127.0.0.1");
  }

  @Test
  void haproxy() throws Exception {
    Shell.assumeInstalled("haproxy");
    try (ThreeServers servers = start()) {
      String config = shipped("haproxy.cfg", servers).replace("50s", "6s");
      Path file = Files.writeString(temp.resolve("haproxy.cfg"), config);
      through(servers, "haproxy", "-db", "-f", file.toString());
    }
  }

  @Test
  void nginx() throws Exception {
    Shell.assumeInstalled("nginx");
    try (ThreeServers servers = start()) {
      String config = nginxConfig("grpc_read_timeout 6s;\n" + shipped("nginx.conf", servers));
      Path file = Files.writeString(temp.resolve("nginx.conf"), config);
      through(servers, "nginx", "-e", "stderr", "-p", temp.toString(), "-c", file.toString());
    }
  }

  /** A whole configuration for an nginx in the foreground that writes only below its prefix. */
  public static String nginxConfig(String http) {
    return """
    daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off;
      client_body_temp_path t1; proxy_temp_path t2; fastcgi_temp_path t3;
      uwsgi_temp_path t4; scgi_temp_path t5;
      %s
    }
    """
        .formatted(http);
  }

  private void through(ThreeServers servers, String... command) throws Exception {
    Path log = temp.resolve(command[0] + ".log");
    Process proxy =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Await.until("the proxy listens", () -> listens(httpPort) || !proxy.isAlive());
      assertThat(proxy.isAlive()).as(Files.readString(log)).isTrue();
      clientsOutlastTheIdleTimeout();
      restWorks();
      requestsAvoidAStoppedServer(servers);
    } finally {
      proxy.destroyForcibly().waitFor();
    }
  }

  public static boolean listens(int port) {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void clientsOutlastTheIdleTimeout() throws Exception {
    ClusterClient cli = new ClusterClient("127.0.0.1:" + grpcPort);
    String token = cli.succeeds("submit", "--", "sh", "-c", "echo a; sleep 15; echo b").strip();
    String writer = BackupTest.holdDefaultDatabase(cli, temp);
    var backup = new FutureTask<>(() -> cli.succeeds("backup", temp.resolve("backup").toString()));
    Thread.startVirtualThread(backup);
    var logs = new FutureTask<>(() -> cli.succeeds("logs", "-f", token));
    Thread.startVirtualThread(logs);
    assertThat(cli.succeeds("fetch", "--follow", token)).isEqualTo("a\nb\n");
    assertThat(logs.get()).isEqualTo("a\nb\n");
    cli.succeeds("cancel", writer);
    assertThat(backup.get()).startsWith("Wrote");
  }

  /** Requests must succeed even before the health check notices that the server has stopped. */
  private void requestsAvoidAStoppedServer(ThreeServers servers) throws Exception {
    servers.get(2).kill();
    for (int i = 0; i < 6; i++) {
      assertThat(curl("-i", "http://127.0.0.1:" + httpPort + "/healthz"))
          .startsWith("HTTP/1.1 200");
    }
  }

  private void restWorks() throws Exception {
    String id = "r3";
    new ClusterClient("127.0.0.1:" + grpcPort).succeeds("submit", "--", "echo", "hello");
    String url = "http://127.0.0.1:" + httpPort;
    // Send three requests, so that the load balancer routes one to each server.
    for (int i = 0; i < 3; i++) {
      assertThat(curl(url + "/v1/runs/" + id + "/logs?follow=true")).isEqualTo("hello\n");
    }
    assertThat(curl(url + "/v1/runs/" + id + "/events")).contains("\"end\":true");
    assertThat(curl("-I", url + "/readyz")).startsWith("HTTP/1.1 200");
    String document = "{\"document\":{\"text\":\"name: a\\nscript: exit\"}}";
    String json = "Content-Type: application/json";
    assertThat(curl(url + "/v1/runs", "-H", json, "-d", document)).contains("\"token\"");
    String asBrowser =
        "curl -sS --noproxy '*' -H \"Origin: $0\" -H \"$1\" -d \"$2\" \"$0/v1/runs\"";
    assertThat(Shell.run(asBrowser, url, json, document).output()).contains("\"token\"");
  }

  private static String curl(String... arguments) throws Exception {
    Shell.Result result =
        Shell.run(
            "curl -sS --noproxy '*' --fail-with-body -H 'Host: jobs.test' \"$0\" \"$@\"",
            arguments);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }
}
