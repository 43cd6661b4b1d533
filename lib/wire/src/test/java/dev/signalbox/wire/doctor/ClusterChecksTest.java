package dev.signalbox.wire.doctor;

import static dev.signalbox.api.v1.Check.Status.FAILED;
import static dev.signalbox.api.v1.Check.Status.OK;
import static dev.signalbox.api.v1.Check.Status.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.ClusterInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterChecksTest {
  private static ClusterInfo.Builder healthy(int servers) {
    ClusterInfo.Builder info = ClusterInfo.newBuilder().setFeatureLevel(3);
    for (int i = 1; i <= servers; i++) {
      var member =
          info.addMembersBuilder().setId("n" + i).setLeads(i == 1).setVotes(servers != 2 || i == 1);
      member.setBehind(0).getSilentBuilder();
      member.getBuildBuilder().setVersion("1.0");
      info.addWorkersBuilder()
          .setId("n" + i)
          .setSlots(8)
          .addLabels("server")
          .setBuild(member.getBuild());
    }
    info.getWorkersBuilder(0).addLabels("default-database");
    return info;
  }

  private static List<String> problems(ClusterInfo.Builder info) {
    return ClusterChecks.judge(info.build(), true).stream()
        .filter(check -> check.getStatus() != OK)
        .map(check -> check.getStatus() + " " + check.getNode() + " " + check.getName())
        .toList();
  }

  @Test
  void oneOrThreeServersAreHealthyButTwoAreNot() {
    assertThat(problems(healthy(1))).isEmpty();
    assertThat(problems(healthy(3))).isEmpty();
    assertThat(problems(healthy(2))).containsExactly("WARNING cluster quorum");
    assertThat(ClusterChecks.judge(healthy(5).build(), true).getFirst().getSummary())
        .isEqualTo("leader n1, 5 of 5 voters healthy, tolerates 2 failures");
  }

  @Test
  void aServerIsSilentAfterThreeSeconds() {
    var info = healthy(3);
    info.getMembersBuilder(2).getSilentBuilder().setSeconds(2);
    assertThat(problems(info)).isEmpty();
    info.getMembersBuilder(2).getSilentBuilder().setSeconds(3);
    assertThat(problems(info))
        .containsExactly(
            "WARNING cluster quorum", "FAILED n3 replication", "UNKNOWN cluster settings");
    info.getMembersBuilder(1).setRefusal("SB-DISK-507: full");
    assertThat(problems(info)).contains("FAILED cluster quorum", "FAILED n2 replication");
  }

  @Test
  void lagIsReportedFromAThousandEntries() {
    var info = healthy(3);
    info.getMembersBuilder(1).setBehind(999);
    assertThat(problems(info)).isEmpty();
    info.getMembersBuilder(1).setBehind(1_000);
    assertThat(problems(info)).containsExactly("WARNING n2 replication");
  }

  @Test
  void noCheckPassesWithoutTheLeadersView() {
    var info = healthy(3);
    info.getMembersBuilderList().forEach(ClusterInfo.Member.Builder::clearSilent);
    assertThat(ClusterChecks.judge(info.build(), true))
        .extracting(Check::getStatus)
        .containsExactly(FAILED, UNKNOWN);
  }

  @Test
  void mixedVersionsAndAPendingUpgradeWarn() {
    var info = healthy(3).setUpgrade("Run: signalbox cluster upgrade finalize");
    info.addWorkersBuilder().setId("w1").getBuildBuilder().setVersion("0.9");
    assertThat(problems(info))
        .containsExactly(
            "WARNING cluster version", "WARNING cluster upgrade", "UNKNOWN cluster workers");
  }

  @Test
  void settingsAreNotOkIfTheWarningsMayBeHidden() {
    assertThat(ClusterChecks.judge(healthy(3).build(), false))
        .filteredOn(check -> check.getName().equals("settings"))
        .extracting(Check::getStatus)
        .containsExactly(UNKNOWN);
  }

  @Test
  void drainedNodesAMissingDefaultDatabaseAndNoSlotsWarn() {
    var info = healthy(3);
    info.getWorkersBuilder(0).clearLabels().addLabels("server").setDrained(true);
    info.getWorkersBuilderList().forEach(worker -> worker.setSlots(0));
    assertThat(problems(info))
        .containsExactly(
            "WARNING cluster drain", "WARNING cluster database", "WARNING cluster workers");
  }
}
