package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.SmallDisk;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a three-server cluster with full disks. Requires permission to mount. */
@Tag("slow")
@Tag("root")
class ClusterDiskFullTest {
  @TempDir Path temp;
  private final List<SmallDisk> disks = new ArrayList<>();

  @BeforeEach
  void mount() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      disks.add(SmallDisk.mount(temp.resolve(name), 256));
    }
    assumeThat(disks).as("mounting takes root").allMatch(SmallDisk::mounted);
  }

  @AfterEach
  void unmount() throws Exception {
    for (SmallDisk disk : disks) {
      disk.close();
    }
  }

  /**
   * On a full disk, the Raft library (Ratis) leaves its vote file empty during an election. The
   * server must still be able to restart.
   */
  @Test
  void aMemberRecoversAfterAFullDiskPreventedSavingItsVote() throws Exception {
    List<Path> dataDirs = disks.stream().map(disk -> disk.root().resolve("data")).toList();
    try (ThreeServers servers = ThreeServers.spawn(dataDirs)) {
      String before = servers.submit(Client.command("before", "true"), "before").getToken();
      TestServer leader = servers.leader();
      Client.fetchAll(leader, before);
      // Fill only the followers' disks. With a full disk, the leader would step down before the
      // test pauses it to force an election.
      for (int i = 0; i < disks.size(); i++) {
        if (servers.get(i) != leader) {
          disks.get(i).fill();
        }
      }
      leader.signal("STOP");
      List<TestServer> cut = new ArrayList<>();
      Await.until(
          "an election has failed",
          () -> {
            for (TestServer server : servers.all()) {
              if (voteFileIsEmpty(server)) {
                cut.add(server);
              }
            }
            return !cut.isEmpty();
          });
      cut.getFirst().kill();
      leader.signal("CONT");
      for (SmallDisk disk : disks) {
        disk.free();
      }
      cut.getFirst().restart();
      String token = servers.submit(Client.command("after", "true"), "after").getToken();
      assertThat(Client.fetchAll(cut.getFirst(), token).last().getJobStatus().getCode())
          .isEqualTo(JobStatus.Code.SUCCEEDED);
    }
  }

  @Test
  void aLeaderWhoseDiskIsFullLetsAnotherOneLeadAndWork() throws Exception {
    List<Path> dataDirs = disks.stream().map(disk -> disk.root().resolve("data")).toList();
    try (ThreeServers servers = ThreeServers.spawn(dataDirs)) {
      TestServer leader = servers.leader();
      disks.get(servers.all().indexOf(leader)).fill();
      Await.until("another one leads", () -> servers.leader() != leader);
      for (int i = 0; i < 9; i++) {
        String token = servers.submit(Client.command("after", "true"), "after" + i).getToken();
        assertThat(Client.fetchAll(servers.leader(), token).last().getJobStatus().getCode())
            .isEqualTo(JobStatus.Code.SUCCEEDED);
      }
    }
  }

  private static boolean voteFileIsEmpty(TestServer server) throws Exception {
    List<Path> votes =
        LiveFiles.list(server.dataDir().resolve("raft")).stream()
            .filter(file -> file.endsWith("raft-meta"))
            .toList();
    return Files.size(votes.getFirst()) == 0;
  }
}
