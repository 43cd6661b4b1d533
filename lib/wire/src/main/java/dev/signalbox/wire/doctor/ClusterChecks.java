package dev.signalbox.wire.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.core.queue.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Derives health checks from the data of {@code cluster status}. */
public final class ClusterChecks {
  private static final long SERVER_SILENT_S = 3;
  private static final long WORKER_SILENT_S = 10;
  private static final long LAG_ENTRIES = 1_000;

  private ClusterChecks() {}

  /**
   * Evaluates a cluster's health.
   *
   * @param hasWarnings false if {@code info} may omit warnings, because the caller is not an admin
   *     or the server is older
   */
  public static List<Check> judge(ClusterInfo info, boolean hasWarnings) {
    Optional<ClusterInfo.Member> leader =
        info.getMembersList().stream().filter(ClusterInfo.Member::getLeads).findFirst();
    List<Check> checks = new ArrayList<>();
    if (leader.isEmpty() || info.getMembersList().stream().noneMatch(each -> each.hasSilent())) {
      checks.add(withoutLeader(info, leader));
      checks.add(
          Checks.unknown(
              "replication",
              "lag, versions, settings and workers were not checked: only the leader knows them",
              "Check again when the cluster has a leader."));
      return Checks.on("cluster", checks);
    }
    checks.add(quorum(info, leader.get()));
    info.getMembersList().stream()
        .filter(member -> !member.getLeads() || !member.getRefusal().isEmpty())
        .forEach(member -> checks.add(Checks.on(member.getId(), replication(member))));
    checks.addAll(versions(info));
    checks.addAll(warnings(info, hasWarnings));
    checks.addAll(workers(info));
    return Checks.on("cluster", checks);
  }

  private static long voters(ClusterInfo info) {
    return info.getMembersList().stream().filter(ClusterInfo.Member::getVotes).count();
  }

  private static Check withoutLeader(ClusterInfo info, Optional<ClusterInfo.Member> leader) {
    if (leader.isPresent()) {
      return Checks.failed(
          "quorum",
          "the server that was asked cannot reach the leader " + leader.get().getId(),
          "If an election is under way, check again. Otherwise check the network to "
              + leader.get().getAddress()
              + ".");
    }
    return Checks.failed(
        "quorum",
        "no leader, so new work is rejected; %d of %s must be running and connected"
            .formatted(voters(info) / 2 + 1, Checks.count(voters(info), "voter")),
        "Start or reconnect the missing servers. Only if they are permanently lost, use signalbox"
            + " cluster recover (docs/operations/backup.md).");
  }

  private static boolean responds(ClusterInfo.Member member) {
    return member.getLeads()
        || (member.hasSilent() && member.getSilent().getSeconds() < SERVER_SILENT_S);
  }

  private static Check quorum(ClusterInfo info, ClusterInfo.Member leader) {
    if (info.getMembersCount() == 1) {
      return Checks.ok(
          "quorum", leader.getId() + " is a single server, which tolerates no failure");
    }
    long voters = voters(info);
    long healthy =
        info.getMembersList().stream()
            .filter(each -> each.getVotes() && responds(each) && each.getRefusal().isEmpty())
            .count();
    long spare = healthy - (voters / 2 + 1);
    String summary =
        "leader %s, %d of %s healthy, %s"
            .formatted(
                leader.getId(),
                healthy,
                Checks.count(voters, "voter"),
                spare < 0
                    ? "which is no quorum"
                    : "tolerates " + (spare == 0 ? "no failure" : Checks.count(spare, "failure")));
    if (healthy < voters) {
      return Checks.of(
          spare < 0 ? Check.Status.FAILED : Check.Status.WARNING,
          "quorum",
          summary,
          "Repair the other voters before you stop or upgrade any server.");
    }
    return spare > 0
        ? Checks.ok("quorum", summary)
        : Checks.warning("quorum", summary, "Add a third server: signalbox server --join ADDRESS");
  }

  private static Check replication(ClusterInfo.Member member) {
    String name = "replication";
    if (!responds(member)) {
      return Checks.failed(
          name,
          "has not responded to the leader"
              + (member.hasSilent()
                  ? " for " + Checks.span(member.getSilent().getSeconds() * 1_000)
                  : ""),
          "Start or reconnect the server at %s. If it is permanently lost: signalbox cluster remove %s"
              .formatted(member.getAddress(), member.getId()));
    }
    if (!member.getRefusal().isEmpty()) {
      return Checks.failed(name, member.getRefusal(), "Free space on that server's disk.");
    }
    String lag = "lag behind the leader, in log entries: " + member.getBehind();
    if (member.getBehind() >= LAG_ENTRIES) {
      return Checks.warning(
          name, lag, "If the lag does not shrink, check that server's disk and network.");
    }
    return member.getLacksRuns()
        ? Checks.warning(
            name,
            "still copying the runs from before it joined",
            "Wait for the copy before you replace another server.")
        : Checks.ok(name, lag);
  }

  private static List<Check> versions(ClusterInfo info) {
    SortedMap<String, SortedSet<String>> nodes = new TreeMap<>();
    info.getMembersList().forEach(each -> add(nodes, each.getBuild().getVersion(), each.getId()));
    info.getWorkersList().forEach(each -> add(nodes, each.getBuild().getVersion(), each.getId()));
    List<Check> checks = new ArrayList<>();
    SortedSet<String> unreported = nodes.remove("");
    if (nodes.size() > 1) {
      checks.add(
          Checks.warning(
              "version",
              nodes.entrySet().stream()
                  .map(each -> each.getKey() + " on " + Checks.some(each.getValue()))
                  .collect(Collectors.joining("; ")),
              "Upgrade all servers and workers to one version (docs/operations/upgrade.md)."));
    } else if (unreported == null && !nodes.isEmpty()) {
      checks.add(
          Checks.ok(
              "version",
              "all nodes run %s, at feature level %d"
                  .formatted(nodes.firstKey(), info.getFeatureLevel())));
    }
    if (unreported != null) {
      checks.add(
          Checks.unknown(
              "version",
              "the leader does not know the version of " + Checks.some(unreported),
              "Run signalbox version there."));
    }
    if (!info.getUpgrade().isEmpty()) {
      checks.add(Checks.warning("upgrade", "an upgrade is not finalized", info.getUpgrade()));
    }
    return checks;
  }

  private static void add(SortedMap<String, SortedSet<String>> nodes, String version, String id) {
    nodes.computeIfAbsent(version, _ -> new TreeSet<>()).add(id);
  }

  /** Converts the leader's warnings, each a finding followed by advice, into check results. */
  private static List<Check> warnings(ClusterInfo info, boolean complete) {
    List<String> warnings = new ArrayList<>(info.getWarningsList());
    if (warnings.isEmpty()) {
      info.getWorkersList().stream()
          .filter(ClusterInfo.Worker::getDrained)
          .map(ClusterInfo.Worker::getId)
          .forEach(
              id ->
                  warnings.add(
                      id + " is drained. To resume, run: signalbox cluster undrain " + id));
    }
    List<Check> checks = new ArrayList<>();
    for (String warning : warnings) {
      int end = warning.lastIndexOf(". ");
      checks.add(
          end < 0
              ? Checks.warning(topic(warning), warning, "See signalbox cluster status.")
              : Checks.warning(
                  topic(warning), warning.substring(0, end), warning.substring(end + 2)));
    }
    if (info.getMembersCount() > 1 && lacks(checks, "settings")) {
      checks.add(
          complete && info.getMembersList().stream().allMatch(ClusterChecks::responds)
              ? Checks.ok("settings", "the settings that must be equal are equal on all servers")
              : Checks.unknown(
                  "settings",
                  "the settings of some servers were not compared",
                  "Check again as a cluster admin, when all servers are current and running."));
    }
    if (info.getMembersCount() > 1 && lacks(checks, "database")) {
      checks.add(defaultDatabase(info));
    }
    return checks;
  }

  private static boolean lacks(List<Check> checks, String name) {
    return checks.stream().noneMatch(check -> check.getName().equals(name));
  }

  private static String topic(String warning) {
    if (warning.contains(" is drained")) {
      return "drain";
    }
    return warning.contains("default database") ? "database" : "settings";
  }

  private static Check defaultDatabase(ClusterInfo info) {
    List<String> holders =
        info.getWorkersList().stream()
            .filter(worker -> worker.getLabelsList().contains(Labels.DEFAULT_DATABASE))
            .map(ClusterInfo.Worker::getId)
            .toList();
    boolean available =
        info.getMembersList().stream()
            .anyMatch(member -> holders.contains(member.getId()) && responds(member));
    return available
        ? Checks.ok(
            "database", "the only copy of the default database is on " + Checks.some(holders))
        : Checks.warning(
            "database",
            "the server of the default database is not available, so SQL on it waits",
            "Start that server. If it is permanently lost, start another with: --worker.labels"
                + " default-database");
  }

  private static List<Check> workers(ClusterInfo info) {
    List<Check> checks = new ArrayList<>();
    List<ClusterInfo.Worker> separate =
        info.getWorkersList().stream()
            .filter(worker -> !worker.getLabelsList().contains(Labels.SERVER))
            .toList();
    List<String> silent =
        separate.stream()
            .filter(worker -> worker.getSilent().getSeconds() >= WORKER_SILENT_S)
            .map(ClusterInfo.Worker::getId)
            .toList();
    int slots = info.getWorkersList().stream().mapToInt(ClusterInfo.Worker::getSlots).sum();
    int running = info.getWorkersList().stream().mapToInt(ClusterInfo.Worker::getRunning).sum();
    if (!silent.isEmpty()) {
      checks.add(
          Checks.warning(
              "workers",
              "no heartbeat from " + Checks.some(silent),
              "Start or reconnect them. Their tasks become LOST when the lease expires."));
    } else if (slots == 0) {
      checks.add(
          Checks.warning(
              "workers",
              "no server or worker has a slot, so no task can start",
              "Start a worker (signalbox worker --join ADDRESS), or raise worker.slots."));
    } else {
      checks.add(
          Checks.ok(
              "workers",
              "%s on %s, %d running"
                  .formatted(
                      Checks.count(slots, "slot"),
                      Checks.count(info.getWorkersCount(), "node"),
                      running)));
    }
    if (!separate.isEmpty()) {
      checks.add(
          Checks.unknown(
              "workers",
              "disks, clocks and engines were not checked on "
                  + Checks.some(separate.stream().map(ClusterInfo.Worker::getId).toList()),
              "Run on a worker's machine: signalbox doctor --worker --config FILE"));
    }
    return checks;
  }
}
