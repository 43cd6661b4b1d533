package dev.signalbox.cli.command.job;

import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.BackfillServiceGrpc;
import dev.signalbox.api.v1.ControlBackfillRequest;
import dev.signalbox.api.v1.GetBackfillRequest;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ListBackfillsRequest;
import dev.signalbox.api.v1.PreviewScheduleRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.render.BackfillText;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.JobSource;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FullName;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "backfill",
    customSynopsis = {
      "signalbox backfill [OPTIONS] JOB --from TIME [--to TIME]",
      "       signalbox backfill list|status|pause|resume|cancel …"
    },
    description = {
      "Run a registered job for past scheduled times.",
      "",
      "Each scheduled time runs once. Backfill runs wait behind all other runs in their queue."
    },
    commandListHeading = "%nCommands for existing backfills:%n",
    footer = {
      "TIME is a date in the schedule's time zone, such as 2026-01-31, or a timestamp, such as",
      "2026-01-31T12:00:00Z.",
      "",
      "Examples:",
      "  signalbox backfill nightly --from 2026-01-01 --to 2026-01-31 --dry-run",
      "  signalbox backfill nightly --from 2026-01-01 --order newest --at-most 3",
      "  signalbox backfill nightly --from 2026-01-01 --only missing,failed",
      "  signalbox backfill status b1"
    })
public final class BackfillCommand extends ClientCommand {
  private static final String ID =
      "The backfill id, such as b1, as printed by backfill and backfill list.";

  /** Which scheduled times run first. */
  enum Order {
    OLDEST,
    NEWEST
  }

  @Parameters(arity = "0..1", paramLabel = "JOB", description = "The name of a registered job.")
  private String job = "";

  @Option(names = "--from", paramLabel = "TIME", description = "The start of the range, inclusive.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "The end of the range, inclusive. A date includes the whole day. Default: now.")
  private String to = "";

  @Option(
      names = "--order",
      paramLabel = "oldest|newest",
      description = "Which scheduled times run first. Default: oldest.")
  private Order order = Order.OLDEST;

  @Option(
      names = "--at-most",
      paramLabel = "N",
      description = "The maximum number of concurrent runs. Default: 1.")
  private int atMost = 1;

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      description = "The queue for the runs. Default: the job's queue.")
  private String queue = "";

  @Option(
      names = "--go-on",
      description =
          "Continue when a run fails. By default, the backfill pauses until you resume it.")
  private boolean goOn;

  @Option(
      names = "--before-start",
      description = "Allow times before the start of a cron schedule.")
  private boolean beforeStart;

  @Option(
      names = "--ignore-inputs",
      description = "Do not wait for the jobs and datasets that the job depends on.")
  private boolean ignoreInputs;

  @Option(
      names = "--downstream",
      description =
          "Also run downstream jobs, for every scheduled time that depends on these runs, and let the dataset updates start jobs.")
  private boolean downstream;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "missing|failed",
      description =
          "Run only the times that have no retained run, or whose last run failed or was cancelled. Separate both with a comma.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = {"-p", "--param"},
      paramLabel = "NAME=VALUE",
      description = "Set a parameter of each run. May be repeated.")
  private List<String> params = new ArrayList<>();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "For a job with a key, run only this one. May be repeated.")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--dry-run",
      description = "Print the times with their last outcomes, without starting anything.")
  private boolean dryRun;

  @Mixin private NamespaceOption namespace = new NamespaceOption();

  public BackfillCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    if (job.isEmpty() || from.isEmpty()) {
      throw CliException.usage(
          ErrorCode.CLI_USAGE,
          "a job and --from are required, as in: signalbox backfill JOB --from" + " 2026-01-31");
    }
    if (atMost < 1) {
      throw CliException.invalid("--at-most", atMost, "1 to 100");
    }
    String fullName = namespace.job(context, job);
    RunRequest.Builder given = RunRequest.newBuilder();
    JobSource.putParams(params, given);
    BackfillRequest request =
        BackfillRequest.newBuilder()
            .setJob(fullName)
            .setFrom(from)
            .setTo(to)
            .setNewestFirst(order == Order.NEWEST)
            .setAtMost(atMost)
            .setGoOn(goOn)
            .setBeforeStart(beforeStart)
            .setIgnoreInputs(ignoreInputs)
            .setQueue(FullName.ofQueue(FullName.namespace(fullName), queue))
            .setDryRun(dryRun)
            .addAllOnly(only)
            .addAllKeys(keys)
            .putAllParams(given.getParamsMap())
            .setDownstream(downstream)
            .setRequestId("cli-" + UUID.randomUUID())
            .build();
    Backfill backfill = target.call(context, BackfillServiceGrpc.getBeginMethod(), request);
    if (!backfill.getCalendarWarning().isEmpty()) {
      context.terminal().printErr(backfill.getCalendarWarning() + "\n");
    }
    Stream.concat(
            backfill.getUpstreamWarningsList().stream(), Stream.of(backfill.getRetentionWarning()))
        .filter(text -> !text.isEmpty())
        .forEach(text -> context.terminal().printErr("warning: " + text + "\n"));
    warnOfState(backfill);
    target.printer(context).document(backfill, () -> describe(backfill));
    return ExitCode.SUCCEEDED;
  }

  private String describe(Backfill backfill) {
    var text = inZoneOf(backfill.getJob());
    return (dryRun ? text.wouldRun(backfill) : text.begun(backfill))
        + BackfillText.unready(backfill)
        + BackfillText.triggered(backfill, downstream);
  }

  private void warnOfState(Backfill backfill) {
    if (backfill.getStatefulTasksCount() > 0) {
      context
          .terminal()
          .printErr(
              "the backfill starts from the current state of %s, and does not change that for scheduled runs\n"
                  .formatted(String.join(", ", backfill.getStatefulTasksList())));
    }
  }

  @Command(
      description = "List active and recently finished backfills.",
      footer = {"Example:", "  signalbox backfill list"})
  void list(@Mixin NamespaceOption of, @Mixin TargetOptions options) {
    var request = ListBackfillsRequest.newBuilder().setNamespace(of.given(context)).build();
    List<Backfill> all =
        options.call(context, BackfillServiceGrpc.getListMethod(), request).getBackfillsList();
    options.printer(context).list(all, "no backfills", () -> text().list(all));
  }

  @Command(
      description = "Show the progress and the failed runs of a backfill.",
      footer = {"Example:", "  signalbox backfill status b1"})
  void status(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    GetBackfillRequest request = GetBackfillRequest.newBuilder().setBackfill(id).build();
    printStatus(options, options.call(context, BackfillServiceGrpc.getGetMethod(), request));
  }

  @Command(
      description = {
        "Pause a backfill.",
        "",
        "No new runs start. Runs that have already started continue."
      },
      footer = {"Example:", "  signalbox backfill pause b1"})
  void pause(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    control(id, "PAUSE", options);
  }

  @Command(
      description = "Resume a paused backfill.",
      footer = {"Example:", "  signalbox backfill resume b1"})
  void resume(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    control(id, "RESUME", options);
  }

  @Command(
      description = "Cancel a backfill and its active runs.",
      footer = {"Example:", "  signalbox backfill cancel b1"})
  void cancel(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    control(id, "CANCEL", options);
  }

  private void control(String id, String action, TargetOptions options) {
    var request = ControlBackfillRequest.newBuilder().setBackfill(id).setAction(action).build();
    printStatus(options, options.call(context, BackfillServiceGrpc.getControlMethod(), request));
  }

  private void printStatus(TargetOptions options, Backfill backfill) {
    options.printer(context).document(backfill, () -> text().status(backfill));
  }

  /** {@code --from} and {@code --to} are in the schedule's time zone too. */
  private BackfillText inZoneOf(String job) {
    var request = PreviewScheduleRequest.newBuilder().setJob(job).setCount(1).build();
    String zone;
    try {
      zone = target.call(context, JobServiceGrpc.getPreviewScheduleMethod(), request).getTimeZone();
    } catch (CliException e) {
      // Older servers lack the call. The table names the zone that it uses.
      zone = "";
    }
    return zone.isEmpty()
        ? text()
        : new BackfillText(context.terminal().outStyle(), ZoneId.of(zone));
  }

  private BackfillText text() {
    return new BackfillText(context.terminal().outStyle(), context.clock().getZone());
  }
}
