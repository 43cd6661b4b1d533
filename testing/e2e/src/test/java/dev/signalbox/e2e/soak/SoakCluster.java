package dev.signalbox.e2e.soak;

import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Three secured servers and a separate worker, with a REST client that survives their kills. */
final class SoakCluster implements AutoCloseable {
  /** Long enough for an overloaded machine. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  final List<TestServer> servers = new ArrayList<>();
  final WorkerProcess worker;
  final Path workerDir;
  private final int port;
  private final SecuredServer first;
  private final HttpClient http;
  private final AtomicInteger calls = new AtomicInteger();

  /** Uses six ports from {@code port}. */
  SoakCluster(Path directory, int port, String alertUrl) throws Exception {
    this.port = port;
    workerDir = directory.resolve("worker");
    try {
      first = SecuredServer.secure(spawn(directory, alertUrl));
      String join = "--join=" + first.node.address();
      String token = first.joinToken("worker");
      List<String> tokens = List.of(first.joinToken("server"), first.joinToken("server"));
      http = SecuredServer.httpClient(first.caFile);
      for (String each : tokens) {
        spawn(directory, alertUrl, join, "--join-token=" + each);
      }
      worker =
          WorkerProcess.start(
              workerDir, join, "--join-token=" + token, "--labels=separate", "--docker.host=none");
    } catch (Exception | AssertionError e) {
      discardServers();
      throw e;
    }
  }

  private TestServer spawn(Path directory, String alertUrl, String... more) throws Exception {
    int index = servers.size();
    List<String> options = new ArrayList<>(List.of(more));
    options.addAll(
        List.of(
            "--listen=127.0.0.1:" + (port + index),
            "--http=127.0.0.1:" + (port + 3 + index),
            "--docker.host=none",
            "--alerts.ops.url=" + alertUrl,
            "--alerts.ops.every=5s",
            // The load reaches these limits within minutes.
            "--retention=20s",
            "--snapshot-every=256KiB",
            "--audit.size-max=256KiB"));
    Path dataDir = directory.resolve("server" + (index + 1));
    servers.add(TestServer.spawn(TIMEOUT, dataDir, options.toArray(String[]::new)));
    return servers.getLast();
  }

  /** Sends one request to one server. */
  HttpResponse<String> send(int server, String method, String path, String json)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + (port + 3 + server) + path))
            .header("Authorization", "Bearer " + first.admin)
            .header("Content-Type", "application/json")
            .timeout(Duration.ofSeconds(20))
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /**
   * Repeats a request on the servers in turn, until one gives a final response. Returns its body.
   *
   * @param accepted error statuses that a repeat of a successful request can get
   */
  String call(String method, String path, String json, Integer... accepted)
      throws InterruptedException {
    long endNs = System.nanoTime() + TIMEOUT.toNanos();
    String problem = "";
    while (System.nanoTime() - endNs < 0) {
      try {
        var response = send(calls.getAndIncrement() % servers.size(), method, path, json);
        int status = response.statusCode();
        if (status == 200 || List.of(accepted).contains(status)) {
          return response.body();
        }
        problem = status + " " + response.body();
        if (!List.of(429, 503, 504).contains(status)) {
          break;
        }
      } catch (IOException e) {
        problem = e.toString();
      }
      Thread.sleep(300);
    }
    throw new IllegalStateException("%s %s failed: %s".formatted(method, path, problem));
  }

  TestServer leader() throws InterruptedException {
    for (long endNs = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() - endNs < 0; ) {
      int server = calls.getAndIncrement() % servers.size();
      if (metrics(server).stream().anyMatch(line -> line.startsWith("signalbox_leads 1"))) {
        return servers.get(server);
      }
      Thread.sleep(300);
    }
    throw new IllegalStateException("no server leads");
  }

  /** A server's metric series, or none if it does not respond. */
  List<String> metrics(int server) throws InterruptedException {
    try {
      var response = send(server, "GET", "/metrics", "");
      return response.statusCode() == 200
          ? response.body().lines().filter(line -> !line.startsWith("#")).toList()
          : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }

  void killWorkerAndItsSupervisor() throws Exception {
    SupervisorProcesses.kill(workerDir);
    worker.killAndRestart();
  }

  private void discardServers() throws IOException {
    for (TestServer server : servers) {
      server.discard();
    }
  }

  @Override
  public void close() throws IOException {
    worker.close();
    discardServers();
  }
}
