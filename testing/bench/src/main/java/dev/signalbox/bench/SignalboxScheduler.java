package dev.signalbox.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A secured Signalbox cluster with default settings: TLS between the servers and to the client,
 * which has a token with the role runner. Submissions go to all servers in turn.
 */
final class SignalboxScheduler implements Scheduler {
  private final Path bootstrap = BenchServer.newDataDir();
  private final List<BenchServer> servers = new ArrayList<>();
  private final List<HttpConnection.Post> submissions = new ArrayList<>();
  private final Build build;

  private SignalboxScheduler(Build build) throws IOException {
    this.build = build;
  }

  static SignalboxScheduler start(Build build, int count, List<String> command) throws Exception {
    SignalboxScheduler cluster = new SignalboxScheduler(build);
    Path credentials = cluster.bootstrap.resolve("servers");
    build.run("auth bootstrap " + credentials);
    // Set up the client's TLS now, so that loading its classes is not part of a measurement.
    SocketFactory tls = trusting(credentials.resolve("ca.crt"));
    List<String> addresses =
        BenchCluster.freePorts(count).stream().map(port -> "127.0.0.1:" + port).toList();
    List<Callable<BenchServer>> starts = new ArrayList<>();
    for (String address : addresses) {
      String options =
          "--bootstrap %s --listen %s --join %s"
              .formatted(credentials, address, String.join(",", addresses));
      starts.add(
          () -> BenchServer.startFrom(build, BenchServer.newDataDir(), options.split(" ", -1)));
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      threads.invokeAll(starts).forEach(server -> cluster.servers.add(server.resultNow()));
    }
    Path dataDir = cluster.servers.getFirst().dataDir();
    build.run("namespace policy set default --user server --data-dir " + dataDir);
    String token = cluster.token("runner", "default");
    String body =
        """
        {"spec":{"name":"start","tasks":[{"name":"t","command":{"argv":["%s"]}}]}}"""
            .formatted(String.join("\",\"", command));
    for (BenchServer server : cluster.servers) {
      var endpoint = new HttpConnection.Endpoint(server.httpAddress(), tls, token);
      cluster.submissions.add(new HttpConnection.Post(endpoint, "/v1/runs", body));
    }
    return cluster;
  }

  private String token(String role, String namespace) throws IOException, InterruptedException {
    return build.run(
        "auth token create --name bench-%s --role %s --namespace %s --data-dir %s"
            .formatted(role, role, namespace, servers.getFirst().dataDir()));
  }

  /** The endpoints of all servers, with a new token that has the role admin. */
  List<HttpConnection.Endpoint> adminEndpoints() throws IOException, InterruptedException {
    String token = token("admin", "*");
    return submissions.stream()
        .map(HttpConnection.Post::endpoint)
        .map(runner -> new HttpConnection.Endpoint(runner.address(), runner.sockets(), token))
        .toList();
  }

  List<BenchServer> servers() {
    return List.copyOf(servers);
  }

  private static SocketFactory trusting(Path ca) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(ca)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  @Override
  public HttpConnection.Post submission(int index) {
    return submissions.get(index % submissions.size());
  }

  @Override
  public List<ProcessHandle> processes() {
    return servers.stream().flatMap(server -> BenchServer.processesOf(server.dataDir())).toList();
  }

  @Override
  public void close() throws IOException {
    processes().forEach(ProcessHandle::destroyForcibly);
    for (BenchServer server : servers) {
      server.close();
    }
    BenchServer.delete(bootstrap);
  }
}
