package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Group.Members;
import dev.signalbox.server.raft.log.Group.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterDescriptionTest {
  private static final long LAST = 100;

  /** A cluster of m1 (the leader), m2 and so on. The last {@code silent} voters do not respond. */
  private static ClusterInfo cluster(int voters, int learners, int silent) {
    List<Member> all = new ArrayList<>();
    List<Progress> progress = new ArrayList<>();
    for (int i = 1; i <= voters + learners; i++) {
      all.add(new Member("m" + i, "host" + i + ":7070"));
      boolean away = i <= voters && i > voters - silent;
      progress.add(new Progress("m" + i, away ? LAST - 7 : LAST, away ? 60_000 : 20));
    }
    Members members = new Members(all.subList(0, voters), all.subList(voters, all.size()));
    return ClusterDescription.ofLeader(members, "m1", progress, new Conditions());
  }

  private static void expect(ClusterInfo info, boolean survives, String outlook) {
    assertThat(info.getOutlook()).isEqualTo(outlook);
    assertThat(info.getSurvivesLoss()).isEqualTo(survives);
  }

  @Test
  void describesTheEffectOfLosingOneMoreServer() {
    expect(
        cluster(1, 0, 0),
        false,
        "The loss of m1 would stop the cluster; with 2 more servers it would survive the loss of"
            + " any server.");
    expect(
        cluster(1, 1, 0),
        false,
        "The loss of m1 would stop the cluster; with one more server it would survive the loss of"
            + " any server.");
    expect(cluster(3, 1, 0), true, "The cluster would survive the loss of any server.");
    expect(
        cluster(3, 0, 1),
        false,
        "m3 is not responding; the loss of one more voter would break the quorum and stop new"
            + " work.");
    expect(
        cluster(3, 0, 2),
        false,
        "m2, m3 are not responding; changes are rejected until a quorum of voters is back.");
    expect(
        cluster(5, 0, 1),
        true,
        "m5 is not responding; the cluster would survive the loss of one more server.");
    expect(
        cluster(5, 0, 2),
        false,
        "m4, m5 are not responding; the loss of one more voter would break the quorum and stop new"
            + " work.");
  }

  @Test
  void serverWithAFullDiskDoesNotCountAsHealthy() {
    Members members =
        new Members(
            List.of(new Member("m1", "a:1"), new Member("m2", "b:1"), new Member("m3", "c:1")),
            List.of());
    List<Progress> progress =
        List.of(new Progress("m1", 9, 0), new Progress("m2", 9, 20), new Progress("m3", 9, 20));
    Conditions conditions = new Conditions();
    conditions.tell(renewal("m1", "no room", false));
    assertThat(conditions.successor(members, id -> !id.equals("m1"), progress)).isEmpty();
    conditions.tell(renewal("m2", "", false));
    assertThat(conditions.successor(members, id -> !id.equals("m1"), progress))
        .contains(members.voters().get(1));
    conditions.tell(renewal("m1", "", false));
    conditions.tell(renewal("m3", "no room", false));
    ClusterInfo info = ClusterDescription.ofLeader(members, "m1", progress, conditions);
    expect(
        info,
        false,
        "m3 has a full disk; the loss of one more voter would break the quorum and stop new work.");
    assertThat(info.getMembers(2).getRefusal()).isEqualTo("no room");
    conditions.tell(renewal("m3", "", true));
    expect(
        ClusterDescription.ofLeader(members, "m1", progress, conditions),
        false,
        "The cluster would survive the loss of any server. m3 is still fetching earlier runs: wait"
            + " for that before you replace another server.");
  }

  @Test
  void reportsRoleAndLagOfEachMember() {
    ClusterInfo info = cluster(3, 1, 1);
    assertThat(info.getMembersList())
        .extracting(ClusterInfo.Member::getLeads)
        .containsExactly(true, false, false, false);
    assertThat(info.getMembersList())
        .extracting(ClusterInfo.Member::getVotes)
        .containsExactly(true, true, true, false);
    assertThat(info.getMembersList())
        .extracting(ClusterInfo.Member::getBehind)
        .containsExactly(0L, 0L, 7L, 0L);
    assertThat(info.getMembers(2).getSilent().getSeconds()).isEqualTo(60);
  }

  @Test
  void replicationProgressIsUnknownWithoutALeader() {
    Members members =
        new Members(List.of(new Member("m1", "a:1"), new Member("m2", "b:1")), List.of());
    ClusterInfo info = ClusterDescription.ofFollower(members, Optional.empty());
    assertThat(info.getMembersList())
        .noneMatch(each -> each.hasBehind() || each.hasSilent() || each.getLeads());
    assertThat(info.getOutlook()).startsWith("No leader");
    assertThat(ClusterDescription.ofFollower(members, members.find("m2")).getOutlook())
        .startsWith("Unknown: this server cannot reach the leader, m2");
  }

  @Test
  void settingsThatDifferFromTheLeadersAreNamed() {
    Members members =
        new Members(
            List.of(new Member("m1", "a:1"), new Member("m2", "b:1"), new Member("old", "c:1")),
            List.of());
    Conditions conditions = new Conditions();
    conditions.tell(renewal("m1", "", false).toBuilder().putSettings("lease", "5s").build());
    conditions.tell(renewal("m2", "", false).toBuilder().putSettings("lease", "1m").build());
    conditions.tell(renewal("old", "", false));
    assertThat(conditions.differences(members, "m1"))
        .singleElement()
        .asString()
        .startsWith("The setting lease is 1m on m2, but 5s on the leader m1.");
  }

  private static RenewRequest renewal(String member, String rejection, boolean lacksRuns) {
    return RenewRequest.newBuilder()
        .setWorker(member)
        .setRefusal(rejection)
        .setLacksRuns(lacksRuns)
        .build();
  }
}
