package dev.signalbox.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.GetClusterRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the CLI in a working directory, against the given server addresses. */
public record ClusterClient(String addresses, Path directory) {
  public ClusterClient(String addresses) {
    this(addresses, Launcher.root());
  }

  public static ClusterClient of(TestServer server) throws Exception {
    return new ClusterClient(server.address());
  }

  public Launcher.Result run(String... words) throws Exception {
    List<String> all = new ArrayList<>(List.of(words));
    all.add(all.contains("--") ? all.indexOf("--") : all.size(), "--server=" + addresses);
    return Launcher.runIn(directory, all.toArray(String[]::new));
  }

  /** Returns standard output. */
  public String succeeds(String... words) throws Exception {
    Launcher.Result result = run(words);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  /** Returns standard error. */
  public String fails(String... words) throws Exception {
    Launcher.Result result = run(words);
    assertThat(result.exitCode()).as(result.out()).isNotZero();
    return result.err();
  }

  /** Returns the error alone. During an election, a notice of stale answers precedes it. */
  public String error(String... words) throws Exception {
    return fails(words).replaceFirst("^signalbox: this response may be stale.*\n", "");
  }

  public static ClusterInfo cluster(TestServer server) {
    return server.api().getCluster(GetClusterRequest.getDefaultInstance());
  }

  public static String id(TestServer server) {
    return ThreeServers.info(server).getNode();
  }

  public static void awaitThreeVoters(TestServer server) throws Exception {
    Await.until(
        "three servers vote and work",
        () -> cluster(server).getSurvivesLoss() && cluster(server).getWorkersCount() >= 3);
  }

  public static String metrics(TestServer server) throws Exception {
    try (var in = URI.create("http://" + server.httpAddress() + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  public static String log(TestServer server) throws Exception {
    return Files.readString(
        server.dataDir().resolveSibling(server.dataDir().getFileName() + ".out"));
  }
}
