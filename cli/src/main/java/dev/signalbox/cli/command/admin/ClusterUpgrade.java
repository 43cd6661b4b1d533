package dev.signalbox.cli.command.admin;

import dev.signalbox.api.v1.Build;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.FinalizeUpgradeRequest;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.UpgradeStep;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.text.Table;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.queue.Labels;
import java.util.List;
import java.util.stream.Collectors;

/** {@code signalbox cluster upgrade status|finalize}. */
record ClusterUpgrade(ProcessContext context, TargetOptions target) {
  private static final int SUBJECTS_SHOWN = 10;

  int run(String action) {
    boolean finalize = action.equals("finalize");
    if (!finalize && !action.equals("status")) {
      throw CliException.usage(
          ErrorCode.CLI_INVALID_VALUE,
          "use \"signalbox cluster upgrade status\" or \"signalbox cluster upgrade"
              + " finalize\"");
    }
    try (Session session = Session.open(context, target)) {
      ClusterInfo info =
          session.call(
              stub ->
                  finalize
                      ? stub.finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance())
                      : stub.getCluster(
                          GetClusterRequest.newBuilder().setUpgradeChecklist(true).build()));
      target.printer(context).document(info, () -> text(info));
      return ExitCode.SUCCEEDED;
    }
  }

  private String text(ClusterInfo info) {
    if (info.getFeatureLevel() == 0) {
      return """
      Versions are unknown: the leader is unavailable, or runs a release that does not report them.
      Check one server with: signalbox version --server HOST:PORT
      """;
    }
    Table table = new Table("ID", "KIND", "VERSION", "FEATURE LEVELS");

    info.getMembersList()
        .forEach(server -> row(table, server.getId(), "server", server.getBuild()));
    info.getWorkersList().stream()
        .filter(worker -> !worker.getLabelsList().contains(Labels.SERVER))
        .forEach(worker -> row(table, worker.getId(), "worker", worker.getBuild()));
    return table.text(context.terminal())
        + "The cluster is at feature level "
        + info.getFeatureLevel()
        + ".\n"
        + (info.getUpgrade().isEmpty() ? "No upgrade is pending." : info.getUpgrade())
        + "\n"
        + checklist(info);
  }

  static String checklist(ClusterInfo info) {
    if (!info.hasUpgradeChecklist()) {
      return "\nThis server's release cannot list what is left to do. Ask an upgraded one with --server.\n";
    }
    String required = section(info, UpgradeStep.Kind.REQUIRED, "Left to do");
    String reminders = section(info, UpgradeStep.Kind.REMINDER, "To check yourself");
    String done =
        "\nNothing is left to do"
            + (reminders.isEmpty() ? ".\n" : " that the cluster can detect.\n");
    return (required.isEmpty() ? done : required)
        + reminders
        + section(info, UpgradeStep.Kind.INFORMATION, "For information");
  }

  private static String section(ClusterInfo info, UpgradeStep.Kind kind, String title) {
    String steps =
        info.getUpgradeChecklist().getStepsList().stream()
            .filter(step -> step.getKind() == kind)
            .map(
                step ->
                    "- " + step.getSummary() + subjects(step) + ".\n  " + step.getAdvice() + "\n")
            .collect(Collectors.joining());
    return steps.isEmpty() ? "" : "\n" + title + ":\n" + steps;
  }

  private static String subjects(UpgradeStep step) {
    List<String> shown = step.getSubjectsList().stream().limit(SUBJECTS_SHOWN).toList();
    int more = step.getTotal() - shown.size();
    return shown.isEmpty()
        ? ""
        : ": " + String.join(", ", shown) + (more > 0 ? " and " + more + " more (see --json)" : "");
  }

  private static void row(Table table, String id, String kind, Build build) {
    int min = build.getMinFeatureLevel();
    int max = build.getMaxFeatureLevel();
    String levels = min == max ? Integer.toString(max) : min + " to " + max;
    table.row(id, kind, max == 0 ? "?" : build.getVersion(), max == 0 ? "?" : levels);
  }
}
