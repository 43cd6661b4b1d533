package dev.signalbox.cli.command;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.RemoveServerRequest;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.ProtoJson;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Table.Cell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code signalbox cluster status}: the servers of a cluster. */
@Command(
    name = "cluster",
    sortOptions = false,
    customSynopsis = {
      "signalbox cluster status [OPTIONS]",
      "       signalbox cluster remove SERVER [OPTIONS]",
      "       signalbox cluster upgrade status|finalize [OPTIONS]"
    },
    description = {"Shows the health of a cluster, removes servers, finalizes upgrades.", ""},
    footer = {
      "",
      "Examples:",
      "  signalbox cluster status --server 127.0.0.1:7070",
      "  signalbox cluster status --json | jq -e .survivesLoss    for a monitor",
      "  signalbox cluster remove npmb7s                          it will not come back",
      "  signalbox cluster upgrade finalize                       after a rolling upgrade"
    })
final class ClusterCommand implements Callable<Integer> {
  /** A member is asked many times a second. */
  private static final Duration LATELY = Duration.ofSeconds(1);

  /** For the shell's completion. */
  static final class Actions extends ArrayList<String> {
    private static final long serialVersionUID = 1L;

    Actions() {
      super(List.of("status", "remove", "upgrade"));
    }
  }

  private final ProcessContext context;

  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      completionCandidates = Actions.class,
      description = {
        "status: which leads, which vote, how far each is behind.",
        "remove: removes a permanently lost server.",
        "upgrade status: shows the feature level and all versions.",
        "upgrade finalize: raises the feature level. No rollback after this."
      })
  private String action = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "SERVER", description = "Which to remove.")
  private String server = "";

  @Mixin private TargetOptions target = new TargetOptions();

  ClusterCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    if (action.equals("upgrade")) {
      return new ClusterUpgrade(context, target).run(server);
    }
    boolean remove = action.equals("remove");
    if (!remove && !action.equals("status")) {
      throw CliException.usage(
          "SB-CLI-402: cluster has no \""
              + action
              + "\"; use: signalbox cluster status, remove SERVER, upgrade status or upgrade finalize");
    }
    if (remove == server.isEmpty()) {
      throw CliException.usage(
          remove
              ? "SB-CLI-402: remove which? Use: signalbox cluster remove SERVER"
              : "SB-CLI-402: cluster status takes no \"" + server + "\"");
    }
    try (Session session = Session.open(context, target)) {
      ClusterInfo info =
          session
              .call(
                  stub ->
                      remove
                          ? stub.removeServer(
                              RemoveServerRequest.newBuilder().setId(server).build())
                          : stub.getCluster(GetClusterRequest.getDefaultInstance()))
              .toBuilder()
              .clearWorkers()
              .build();
      context.terminal().printOut(target.json ? ProtoJson.document(info) + "\n" : text(info));
      return ExitCode.SUCCEEDED;
    }
  }

  private String text(ClusterInfo info) {
    Terminal terminal = context.terminal();
    Style style = terminal.outStyle();
    Table table = new Table(List.of("SERVER", "ADDRESS", "ROLE", "BEHIND", "LAST HEARD"));
    for (ClusterInfo.Member member : info.getMembersList()) {
      table.add(
          List.of(
              Cell.left(member.getId()),
              Cell.left(member.getAddress()),
              Cell.left(member.getLeads() ? "leads" : member.getVotes() ? "votes" : "follows"),
              Cell.right(member.hasBehind() ? Long.toString(member.getBehind()) : "?"),
              Cell.left(member.hasSilent() ? heard(member.getSilent()) : "?")));
    }
    int width = terminal.outIsTerminal() ? terminal.size().columns() : 0;
    String outlook = info.getSurvivesLoss() ? info.getOutlook() : style.red(info.getOutlook());
    return String.join("\n", table.lines(width, style::bold))
        + "\n"
        + outlook
        + "\n"
        + (info.getUpgrade().isEmpty() ? "" : info.getUpgrade() + "\n");
  }

  /** How long ago, for people. */
  static String heard(com.google.protobuf.Duration since) {
    Duration silent = Duration.ofSeconds(since.getSeconds(), since.getNanos());
    return silent.compareTo(LATELY) < 0 ? "now" : Durations.show(silent) + " ago";
  }
}
