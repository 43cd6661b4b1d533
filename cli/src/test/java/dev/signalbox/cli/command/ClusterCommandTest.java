package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.ClusterInfo.Member;
import dev.signalbox.api.v1.ClusterInfo.Worker;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterCommandTest extends ServerFixture {
  private static Member.Builder member(String id, long behind, int silentS) {
    return Member.newBuilder()
        .setId(id)
        .setAddress(id + ":7070")
        .setBehind(behind)
        .setSilent(Duration.newBuilder().setSeconds(silentS));
  }

  @Test
  void statusShowsServersAndFaultTolerance() {
    server.cluster(
        ClusterInfo.newBuilder()
            .addMembers(member("a", 0, 0).setLeads(true).setVotes(true))
            .addMembers(member("b", 12, 75).setVotes(true))
            .addMembers(Member.newBuilder().setId("c").setAddress("c:7070"))
            .setOutlook("b does not answer.")
            .build());
    assertThat(sessions.run("cluster", "status").out())
        .isEqualTo(
            """
            SERVER  ADDRESS  ROLE     BEHIND  LAST HEARD
            ──────  ───────  ───────  ──────  ──────────
            a       a:7070   leads         0  now
            b       b:7070   votes        12  1m 15s ago
            c       c:7070   follows       ?  ?
            b does not answer.
            """);
    assertThat(sessions.runOnTerminal("cluster", "status").out())
        .containsSubsequence("leader", "voter", "non-voter");
    assertThat(sessions.run("cluster", "status", "--json").out())
        .contains("\"survivesLoss\": false", "\"behind\": \"12\"");
  }

  @Test
  void workersAreShownWithSlotsLabelsAndAttempts() {
    server.cluster(
        ClusterInfo.newBuilder()
            .addWorkers(
                Worker.newBuilder()
                    .setId("n1")
                    .setSlots(16)
                    .addAllLabels(List.of("server", "worker=n1"))
                    .setSilent(Duration.newBuilder()))
            .addWorkers(
                Worker.newBuilder()
                    .setId("w2")
                    .setSlots(4)
                    .addAllLabels(List.of("disk=ssd", "gpu", "worker=w2"))
                    .setRunning(5)
                    .addAllAttempts(List.of("r1/a/1", "r2/a/1", "r3/b/2", "r4/a/1", "r5/a/1"))
                    .setSilent(Duration.newBuilder().setSeconds(12)))
            .build());
    assertThat(sessions.run("workers").out())
        .isEqualTo(
            """
            WORKER  RUNNING  SLOTS  LAST HEARD  LABELS        ATTEMPTS
            ──────  ───────  ─────  ──────────  ────────────  ───────────────────────────────
            n1            0     16  now         server
            w2            5      4  12.0 s ago  disk=ssd,gpu  r1/a/1 r2/a/1 r3/b/2 and 2 more
            """);
    assertThat(sessions.run("workers", "--json").out()).contains("\"running\": 0", "r5/a/1");
    assertThat(sessions.run("cluster", "status", "--json").out()).doesNotContain("r5/a/1");
  }

  @Test
  void anUnknownSubcommandIsRejected() {
    assertThat(sessions.run("cluster", "stauts").err())
        .isEqualTo(
            "SB-CLI-402: unknown cluster action \"stauts\"; use one of: status, drain, undrain,"
                + " transfer-leader, remove, recover, upgrade, export, plan, apply\n");
  }
}
