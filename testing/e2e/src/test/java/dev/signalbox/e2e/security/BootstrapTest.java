package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that form a secured cluster from a bootstrap directory. */
@Tag("slow")
@Tag("long")
class BootstrapTest {
  @TempDir Path temp;
  private final List<TestServer> servers = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(TestServer::close);
  }

  private Path bootstrap(String name) throws Exception {
    Path directory = temp.resolve(name);
    var result =
        Launcher.run(
            "auth", "bootstrap", directory.toString(), "--workers", directory + "-workers");
    assertThat(result.exitCode()).as(result.err()).isZero();
    return directory;
  }

  private Launcher.Result asOwner(TestServer server, String... arguments) throws Exception {
    return Launcher.run(
        Stream.concat(Stream.of(arguments), Stream.of("--data-dir", server.dataDir().toString()))
            .toArray(String[]::new));
  }

  private Launcher.Result join(String program, Path files, TestServer server) throws Exception {
    String dataDir = Files.createTempDirectory(temp, program).toString();
    return Launcher.run(
        program,
        "--data-dir",
        dataDir,
        "--bootstrap",
        files.toString(),
        "--join",
        server.address());
  }

  @Test
  void serversThatStartTogetherFormOneSecuredCluster() throws Exception {
    Path files = bootstrap("files");
    List<String> addresses =
        List.of(TestServer.freeAddress(), TestServer.freeAddress(), TestServer.freeAddress());
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Boolean>> starts = new ArrayList<>();
      for (String address : addresses) {
        Path dataDir = temp.resolve("server" + addresses.indexOf(address));
        String[] options = {
          "--listen=" + address, "--join=" + String.join(",", addresses), "--bootstrap=" + files
        };
        starts.add(() -> servers.add(TestServer.spawn(dataDir, options)));
      }
      for (Future<Boolean> start : threads.invokeAll(starts)) {
        start.get();
      }
    }
    for (TestServer server : servers) {
      assertThatThrownBy(() -> server.api().run(Client.command("a", "true")))
          .hasMessageContaining("requires TLS");
    }
    TestServer last = servers.getLast();
    assertThat(asOwner(last, "auth", "ca").out().strip())
        .isEqualTo(Files.readString(files.resolve("ca.crt")).strip());
    assertThat(
            asOwner(last, "auth", "node", "list")
                .out()
                .lines()
                .filter(line -> line.contains(" server ")))
        .hasSize(3)
        .anyMatch(line -> line.startsWith("n1 "));
    assertThat(asOwner(last, "submit", "examples/weather.sql").err()).contains("SB-POLICY-403");
  }

  @Test
  void eachSecretAdmitsOnlyItsKindOfNodeAndCanBeReplaced() throws Exception {
    Path files = bootstrap("files");
    Path forWorkers = temp.resolve("files-workers");
    assertThat(forWorkers.toFile().list()).containsExactlyInAnyOrder("ca.crt", "worker.secret");
    TestServer server = TestServer.spawn(temp.resolve("server"), "--bootstrap=" + files);
    servers.add(server);
    try (var _ =
        WorkerProcess.start(
            temp.resolve("worker"),
            "--join",
            server.address(),
            "--bootstrap",
            forWorkers.toString())) {
      Await.until(
          "the worker has joined",
          () -> asOwner(server, "auth", "node", "list").out().contains(" worker "));
    }

    Path posing = Files.createDirectory(temp.resolve("posing"));
    Files.copy(files.resolve("ca.crt"), posing.resolve("ca.crt"));
    Files.copy(files.resolve("ca.key"), posing.resolve("ca.key"));
    Files.copy(files.resolve("worker.secret"), posing.resolve("server.secret"));
    assertThat(join("server", posing, server).err()).contains("SB-AUTH-401", "secret differs");

    Files.writeString(
        files.resolve("worker.secret"), "a new secret that is long enough to be accepted\r\n");
    assertThat(join("worker", forWorkers, server).err()).contains("SB-AUTH-401", "secret differs");
    Files.delete(files.resolve("worker.secret"));
    assertThat(join("worker", forWorkers, server).err())
        .contains("SB-AUTH-401", "no bootstrap secret");
  }

  @Test
  void aTokenCommandBeforeTheFirstStartCreatesNoCluster() throws Exception {
    Path dataDir = temp.resolve("early");
    for (String command :
        List.of(
            "auth token create --role admin --namespace *",
            "auth join-token server",
            "auth ca",
            "audit list")) {
      var result = Launcher.run((command + " --data-dir " + dataDir).split(" ", -1));
      assertThat(result.err()).as(command).contains("SB-CLUSTER-413", "no server has run");
      assertThat(dataDir).doesNotExist();
    }
  }

  @Test
  void aDirectoryOfAnotherClusterIsRejected() throws Exception {
    Path files = bootstrap("files");
    Path open = temp.resolve("open");
    TestServer.spawn(open).close();
    var result =
        Launcher.run("server", "--data-dir", open.toString(), "--bootstrap", files.toString());
    assertThat(result.err()).contains("SB-CLUSTER-410", "is not secured");

    Path secured = temp.resolve("secured");
    TestServer.spawn(secured, "--bootstrap=" + files).close();
    result =
        Launcher.run(
            "server",
            "--data-dir",
            secured.toString(),
            "--bootstrap",
            bootstrap("other").toString());
    assertThat(result.err()).contains("SB-CLUSTER-410", "another CA");
  }
}
