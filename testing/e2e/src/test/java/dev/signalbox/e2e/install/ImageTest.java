package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.sql.NativeStatements;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Guide;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The image of {@code ./dev dist image} in Docker, read-only and without privileges. */
@Tag("slow")
@Tag("packages")
class ImageTest {
  private static final String RUN =
      "run --read-only --tmpfs /tmp:exec --network none --cap-drop ALL --security-opt no-new-privileges";
  private static final String WEATHER = "/usr/local/share/signalbox/examples/weather.sql";

  @TempDir Path directory;

  @BeforeAll
  @Timeout(800)
  static void load() throws Exception {
    DockerDaemon.shared().docker("load", "-i", Packages.image().toString());
  }

  @Test
  void aServerRunsTasksReapsOrphansAndStopsOnSigterm() throws Exception {
    docker(
        RUN
            + " -e SIGNALBOX_WARM_UP=off"
            + " -d --name server -v data:/var/lib/signalbox -e SIGNALBOX_SERVER_OPTS=%s %s server"
                .formatted(TestServer.QUICK_COMPILER, Packages.imageName()));
    try {
      Await.until("the server is ready", () -> docker("logs server").contains("ready grpc="));
      assertThat(docker("exec server signalbox run " + WEATHER))
          .contains("2012-07-23", "r1 SUCCEEDED")
          .doesNotContain("WARNING");
      assertThat(docker("exec server signalbox sql -e \"" + NativeStatements.PROGRAM + "\""))
          .contains(NativeStatements.RESULT);
      String task =
          "'id -u; TZ=Asia/Tokyo date -d @0 +%H:%M; printf \"\\303\\251\" | wc -m; getent hosts localhost'";
      assertThat(docker("exec server signalbox run -- bash -c " + task))
          .containsSubsequence("65532\n", "09:00\n", "1\n", "localhost");
      String orphan = docker("exec server sh -c 'sleep 0.2 >/dev/null 2>&1 & echo $!'").strip();
      Await.until(
          "the orphan is reaped",
          () -> docker("exec server ls /proc").lines().noneMatch(orphan::equals));
      // Check that the server uses the volume /var/lib/signalbox as its data directory, and that
      // the earlier "weather" run went to this server.
      assertThat(docker("exec server cat /var/lib/signalbox/server.address")).contains(":7070");
      assertThat(docker("exec server signalbox auth init --server 127.0.0.1:7070")).isNotEmpty();
      assertThat(docker("exec server signalbox list")).contains("weather");
      docker("stop -t 120 server");
      assertThat(docker("wait server")).isEqualTo("143\n");
    } finally {
      docker("rm -f server");
    }
  }

  @Test
  void theGuidesCommandsRunTheWeatherExample() throws Exception {
    Guide guide =
        Guide.section("install.md", "Container image").with("VERSION", Packages.version());
    List<String> daemon = List.of("env", "DOCKER_HOST=" + DockerDaemon.shared().host());
    assertThat(Packages.runInCheckout(directory, daemon, guide.script()))
        .contains("1461", "r1 SUCCEEDED");
  }

  @Test
  void itIsAlsoAnImageForSqlTasks() throws Exception {
    Path job =
        Files.writeString(
            directory.resolve("job.yaml"),
            """
            name: answer
            container: %s
            datasource: "duckdb::memory:"
            sql: select 6000 * 7 as answer; %s
            """
                .formatted(Packages.imageName(), NativeStatements.PROGRAM));
    Path data = directory.resolve("data");
    try (var _ = TestServer.spawn(data, "--docker.host", DockerDaemon.shared().host())) {
      Launcher.Result result = Launcher.run("run", "--data-dir", data.toString(), job.toString());
      assertThat(result.out()).as(result.err()).contains("42000", NativeStatements.RESULT);
    }
  }

  @Test
  void itTrustsOnlyPublicCertificateAuthorities() throws Exception {
    String count = " -c 'BEGIN CERTIFICATE' ";
    String bundle = "/etc/ssl/certs/ca-certificates.crt";
    assertThat(docker(RUN + " --rm --entrypoint grep " + Packages.imageName() + count + bundle))
        .isEqualTo(Shell.run("cat /usr/share/ca-certificates/mozilla/* | grep" + count).orThrow());
  }

  @Test
  void theContainerfilePutsTheTreeOnAnotherBase() throws Exception {
    String base =
        """
        set -eo pipefail
        tar -xOf "$0" layer.tar | tar --delete ./usr/local ./var/lib/signalbox | docker -H "$1" import - base:1
        """;
    Shell.run(base, Packages.image().toString(), DockerDaemon.shared().host()).orThrow();
    docker(
        "build -q --network none --build-arg BASE=base:1 -t custom -f '%s' '%s'"
            .formatted(Launcher.root().resolve("deploy/Containerfile"), Packages.tree()));
    assertThat(docker(RUN + " --rm -v custom:/var/lib/signalbox custom run -- id -u"))
        .contains("65532");
  }

  private static String docker(String arguments) throws Exception {
    return Shell.run("docker -H \"$0\" " + arguments, DockerDaemon.shared().host()).orThrow();
  }
}
