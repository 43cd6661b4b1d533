package dev.signalbox.cli.command.dataset;

import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.RepairRequest;
import dev.signalbox.api.v1.RepairResponse;
import dev.signalbox.api.v1.RepairRun;
import dev.signalbox.api.v1.RepairStep;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Table;
import dev.signalbox.jobfile.schedule.WindowText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "repair",
    customSynopsis = "signalbox repair [OPTIONS] DATASET|JOB",
    description = {
      "Bring failed, missing and outdated data up to date.",
      "",
      "Shows the runs that the dataset or job needs, with those upstream and downstream. Once you",
      "confirm, they start in order, as one backfill for each job."
    },
    footer = {
      "Examples:",
      "  signalbox repair orders",
      "  signalbox repair orders --from 2026-01-01 --key acme --confirm"
    })
public final class RepairCommand extends ClientCommand {
  private static final int LISTED_MAX = 10;

  @Parameters(
      paramLabel = "DATASET|JOB",
      description = "The name of a dataset or a registered job.")
  private String name = "";

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Only windows from this date or time on. Default: each job's first window.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "Only windows before this time. A date includes the whole day.")
  private String to = "";

  @Option(names = "--key", paramLabel = "KEY", description = "Only this key, such as a customer.")
  private String key = "";

  @Option(
      names = "--except",
      paramLabel = "JOB",
      description = "Do not run this job, such as one that sends invoices. May be repeated.")
  private List<String> excluded = new ArrayList<>();

  @Option(
      names = "--at-most",
      paramLabel = "N",
      description = "The maximum number of concurrent runs of each job. Default: 1.")
  private int atMost = 1;

  @Option(
      names = "--confirm",
      description = "Start the runs without asking. Without a terminal, nothing starts otherwise.")
  private boolean confirm;

  @Option(names = "--dry-run", description = "Only show the runs, even with --confirm.")
  private boolean dryRun;

  @Mixin private NamespaceOption namespace = new NamespaceOption();

  public RepairCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    if (atMost < 1) {
      throw CliException.invalid("--at-most", atMost, "1 to 100");
    }
    confirm &= !dryRun;
    var request =
        RepairRequest.newBuilder()
            .setName(namespace.job(context, name))
            .setFrom(from)
            .setTo(to)
            .setKey(key)
            .addAllExclude(excluded)
            .setAtMost(atMost)
            .setRequestId("cli-" + UUID.randomUUID());
    try (Session session = Session.open(context, target).bulk()) {
      RepairResponse plan =
          session.call(DatasetServiceGrpc.getRepairMethod(), request.setDryRun(!confirm).build());
      int count = plan.getStepsList().stream().mapToInt(RepairStep::getRunCount).sum();
      boolean asks =
          !confirm
              && !dryRun
              && count > 0
              && context.terminal().outIsTerminal()
              && context.terminal().errIsTerminal();
      String end =
          plan.getStepsCount() == 0
              ? "nothing to repair for "
                  + request.getName()
                  + (from.isEmpty()
                      ? "; to include the time before a job's first window, add --from\n"
                      : "\n")
              : (confirm || asks || count == 0)
                  ? started(plan)
                  : "nothing has started; to start these runs, add --confirm\n";
      target.printer(context).document(plan, () -> text(plan) + end);
      if (asks && isConfirmed(count)) {
        RepairResponse begun =
            session.call(DatasetServiceGrpc.getRepairMethod(), request.setDryRun(false).build());
        target.printer(context).document(begun, () -> started(begun));
      }
    }
    return ExitCode.SUCCEEDED;
  }

  private boolean isConfirmed(int count) {
    context
        .terminal()
        .printErr("Start " + (count == 1 ? "this run" : "these " + count + " runs") + "? [y/N] ");
    context.terminal().flush();
    context.terminal().flushErr();
    try {
      String line =
          new BufferedReader(new InputStreamReader(context.input(), StandardCharsets.UTF_8))
              .readLine();
      return line != null && line.strip().matches("(?i)y(es)?");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String text(RepairResponse plan) {
    Table table = new Table("JOB", "WINDOW", "KEY", "REASON");
    StringBuilder notes = new StringBuilder();
    for (RepairStep step : plan.getStepsList()) {
      for (RepairRun run : step.getRunsList().stream().limit(LISTED_MAX).toList()) {
        table.row(
            step.getJob(),
            WindowText.of(run.getWindowStart(), run.getWindowEnd()),
            Cells.printable(run.getKey()),
            run.getReason().toLowerCase(Locale.ROOT));
      }
      if (step.getRunCount() > LISTED_MAX) {
        table.row(step.getJob(), "and " + (step.getRunCount() - LISTED_MAX) + " more", "", "");
      }
      step.getNotesList()
          .forEach(
              note ->
                  notes
                      .append(step.getJob())
                      .append(' ')
                      .append(Cells.printable(note))
                      .append('\n'));
    }
    plan.getUnseenList()
        .forEach(text -> notes.append("note: ").append(Cells.printable(text)).append('\n'));
    boolean any = plan.getStepsList().stream().anyMatch(step -> step.getRunCount() > 0);
    return (any ? table.text(context.terminal()) : "") + notes;
  }

  private static String started(RepairResponse plan) {
    String backfills =
        plan.getStepsList().stream()
            .filter(step -> !step.getBackfill().isEmpty())
            .map(step -> step.getBackfill() + " for " + step.getJob())
            .collect(Collectors.joining(", "));
    return backfills.isEmpty() ? "" : "started " + backfills + "; see signalbox backfill list\n";
  }
}
