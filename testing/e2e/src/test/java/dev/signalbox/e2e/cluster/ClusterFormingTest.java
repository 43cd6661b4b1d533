package dev.signalbox.e2e.cluster;

import static dev.signalbox.e2e.support.ClusterClient.awaitThreeVoters;
import static dev.signalbox.e2e.support.ClusterClient.cluster;
import static dev.signalbox.e2e.support.ClusterClient.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.TestServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers that all have the same {@code join} list. */
@Tag("slow")
@Tag("long")
class ClusterFormingTest {
  @TempDir Path temp;
  private final List<TestServer> servers = new CopyOnWriteArrayList<>();

  @AfterEach
  void killAll() throws Exception {
    for (TestServer server : servers) {
      server.kill();
    }
    servers.clear();
  }

  private static List<String> newAddresses() throws Exception {
    return List.of(TestServer.freeAddress(), TestServer.freeAddress(), TestServer.freeAddress());
  }

  private void startAll(List<String> addresses, boolean join) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> starting = new ArrayList<>();
      for (int i = 0; i < addresses.size(); i++) {
        Path dataDir = temp.resolve("server" + i);
        String[] options = {
          "--listen=" + addresses.get(i), "--join=" + (join ? String.join(",", addresses) : "")
        };
        starting.add(threads.submit(() -> servers.add(TestServer.spawn(dataDir, options))));
      }
      for (Future<?> each : starting) {
        each.get();
      }
    }
    awaitThreeVoters(servers.getFirst());
  }

  @Test
  void serversFormOneClusterAndReconnectAfterAllAddressesChange() throws Exception {
    startAll(newAddresses(), true);
    assertThat(servers.stream().map(ClusterClient::id)).doesNotHaveDuplicates().contains("n1");
    String token = servers.getFirst().api().run(Client.command("a", "echo", "hello")).getToken();
    assertThat(Client.fetchAll(servers.getLast(), token).lines()).containsExactly("hello");

    killAll();
    List<String> moved = newAddresses();
    startAll(moved, true);
    assertThat(Client.fetchAll(servers.getLast(), token).lines()).containsExactly("hello");
    for (TestServer server : servers) {
      Await.until(
          "the log has the new address of " + id(server), () -> storedAddressesAre(server, moved));
    }

    killAll();
    startAll(moved, false);
    assertThat(cluster(servers.getFirst()).getMembersList())
        .extracting(ClusterInfo.Member::getAddress)
        .containsExactlyInAnyOrderElementsOf(moved);
  }

  private static boolean storedAddressesAre(TestServer server, List<String> addresses)
      throws Exception {
    String group =
        Files.readString(server.dataDir().resolve("raft/group.conf"), StandardCharsets.ISO_8859_1);
    return addresses.stream().allMatch(group::contains) && cluster(server).getSurvivesLoss();
  }
}
