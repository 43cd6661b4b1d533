package dev.signalbox.server.cluster;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.ReadyQueues;
import dev.signalbox.core.state.State;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Group.Members;
import dev.signalbox.server.raft.log.Group.Progress;
import dev.signalbox.server.raft.replica.WorkerStatus;
import dev.signalbox.wire.ResourceMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Describes the members' replication progress and the cluster's fault tolerance for operators. */
public final class ClusterDescription {
  /** A member counts as unreachable after this time. The leader contacts it many times a second. */
  private static final long SILENT_MS_MAX = 3_000;

  private ClusterDescription() {}

  /** Whether a member has not answered the leader for a while. */
  static boolean silent(String member, List<Progress> progress) {
    return progress.stream()
        .noneMatch(each -> each.member().equals(member) && each.silentMs() < SILENT_MS_MAX);
  }

  static ClusterInfo ofLeader(
      Members members, String leader, List<Progress> progress, Conditions conditions) {
    ClusterInfo.Builder info = list(members, Optional.of(leader));
    long last = progress.stream().mapToLong(Progress::index).max().orElse(0);
    for (ClusterInfo.Member.Builder member : info.getMembersBuilderList()) {
      progress.stream()
          .filter(each -> each.member().equals(member.getId()))
          .findFirst()
          .ifPresent(each -> setProgress(member, each, last));
      Conditions.Condition condition = conditions.of(member.getId());
      member
          .setRefusal(condition.rejection())
          .setLacksRuns(condition.lacksRuns())
          .setUiUrl(condition.uiUrl());
    }
    List<String> silent = voters(info, member -> !answers(member));
    List<String> full = voters(info, member -> answers(member) && !member.getRefusal().isEmpty());
    List<String> late = voters(info, member -> answers(member) && member.getLacksRuns());
    int voters = members.voters().size();
    int spare = voters - silent.size() - full.size() - (voters / 2 + 1);
    String away =
        words(silent, " is not responding; ", " are not responding; ")
            + words(full, " has a full disk; ", " have full disks; ");
    String next = words(late, " is", " are");
    return info.setSurvivesLoss(spare > 0 && late.isEmpty())
        .setOutlook(
            sentence(members, away, spare)
                + (next.isEmpty()
                    ? ""
                    : " "
                        + next
                        + " still fetching earlier runs: wait for that before you replace another"
                        + " server."))
        .build();
  }

  private static List<String> voters(
      ClusterInfo.Builder info, Predicate<ClusterInfo.Member> which) {
    return info.getMembersList().stream()
        .filter(member -> member.getVotes() && which.test(member))
        .map(ClusterInfo.Member::getId)
        .toList();
  }

  private static String words(List<String> members, String one, String several) {
    return members.isEmpty()
        ? ""
        : String.join(", ", members) + (members.size() == 1 ? one : several);
  }

  /** Describes the cluster from the view of a follower that cannot reach the leader. */
  static ClusterInfo ofFollower(Members members, Optional<Member> leader) {
    String why =
        leader
            .map(member -> "Unknown: this server cannot reach the leader, " + member.id())
            .orElse(
                "No leader: changes are rejected until a quorum of voters is back, and reads may be"
                    + " stale");
    return list(members, leader.map(Member::id)).setOutlook(why + ".").build();
  }

  /** Adds the workers to a description of the servers. */
  static ClusterInfo with(ClusterInfo servers, List<WorkerStatus> workers, State state) {
    ReadyQueues readyQueues = state.readyQueues();
    ClusterInfo.Builder info = servers.toBuilder();
    for (WorkerStatus worker : workers) {
      ClusterInfo.Worker.Builder each =
          info.addWorkersBuilder()
              .setId(worker.id().value())
              .setSlots(worker.slots())
              .addAllLabels(Labels.withoutTaskTypes(worker.labels()))
              .addAllTaskTypes(Labels.taskTypes(worker.labels()))
              .setDrained(readyQueues.policy().isDrained(worker.id()))
              .setSlotsUsed(worker.slotsUsed())
              .setRunning(worker.running());
      Optional.ofNullable(readyQueues.policy().deadlines().get(worker.id().value()))
          .ifPresent(
              timeMs -> each.setDrainDeadline(Timestamps.fromMillis(timeMs + state.aheadMs())));
      readyQueues
          .worker(worker.id())
          .ifPresent(
              known ->
                  each.addAllOsUsers(known.capabilities().users())
                      .addAllResources(
                          ResourceMessages.usage(known.used(), known.capacity().resources()))
                      .setEnforcement(known.capacity().enforcement())
                      .addAllProblems(known.capabilities().problems())
                      .addAllReservedFor(readyQueues.quotas().access().reservedFor(known)));
      worker.attempts().forEach(attempt -> each.addAttempts(attempt.toString()));
      worker.silentNs().ifPresent(silent -> each.setSilent(Durations.fromNanos(silent)));
    }
    return info.build();
  }

  private static ClusterInfo.Builder list(Members members, Optional<String> leader) {
    ClusterInfo.Builder info = ClusterInfo.newBuilder();
    members
        .all()
        .forEach(
            member ->
                info.addMembersBuilder()
                    .setId(member.id())
                    .setAddress(member.address())
                    .setLeads(leader.filter(member.id()::equals).isPresent())
                    .setVotes(members.voters().contains(member)));
    return info;
  }

  private static void setProgress(ClusterInfo.Member.Builder member, Progress progress, long last) {
    Duration silent = Duration.ofMillis(progress.silentMs());
    member.setBehind(Math.max(0, last - progress.index()));
    member.getSilentBuilder().setSeconds(silent.toSeconds()).setNanos(silent.toNanosPart());
  }

  public static boolean answers(ClusterInfo.Member member) {
    return member.hasSilent() && member.getSilent().getSeconds() * 1_000 < SILENT_MS_MAX;
  }

  private static String sentence(Members members, String away, int spare) {
    int voters = members.voters().size();
    if (voters == 1 && away.isEmpty()) {
      long missing = 3 - members.all().count();
      return "The loss of "
          + members.voters().getFirst().id()
          + " would stop the cluster; with "
          + (missing == 1 ? "one more server" : missing + " more servers")
          + " it would survive the loss of any server.";
    }
    String next =
        spare > 0
            ? "the cluster would survive the loss of"
                + (away.isEmpty() ? " any" : " one more")
                + " server"
            : spare == 0
                ? "the loss of one more voter would break the quorum and stop new work"
                : "changes are rejected until a quorum of voters is back";
    String all = away + next + ".";
    return all.startsWith("the") ? "T" + all.substring(1) : all;
  }
}
