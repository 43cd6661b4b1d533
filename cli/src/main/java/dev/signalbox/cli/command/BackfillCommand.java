package dev.signalbox.cli.command;

import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.BackfillServiceGrpc;
import dev.signalbox.api.v1.ControlBackfillRequest;
import dev.signalbox.api.v1.GetBackfillRequest;
import dev.signalbox.api.v1.ListBackfillsRequest;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.text.ProtoJson;
import dev.signalbox.core.job.FullName;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code signalbox backfill}: runs for times that are past. */
@Command(
    name = "backfill",
    sortOptions = false,
    customSynopsis = {
      "signalbox backfill [OPTIONS] JOB --from TIME [--to TIME]",
      "       signalbox backfill list|status|pause|resume|cancel …"
    },
    description = {
      "Runs a kept job for the past times of its schedule, each once, behind all other work.",
      ""
    },
    commandListHeading = "%nCommands for those that were begun:%n",
    footer = {
      "",
      "A time is a day such as 2026-01-31, in the schedule's time zone, or 2026-01-31T12:00:00Z.",
      "",
      "Examples:",
      "  signalbox backfill nightly --from 2026-01-01 --to 2026-01-31 --dry-run",
      "  signalbox backfill nightly --from 2026-01-01 --order newest --at-most 3",
      "  signalbox backfill status b1"
    })
final class BackfillCommand implements Callable<Integer> {
  private static final String ID = "As in b1: the command that began it says it, and list.";

  /** What goes first. */
  enum Order {
    OLDEST,
    NEWEST
  }

  private final ProcessContext context;

  @Parameters(arity = "0..1", paramLabel = "JOB", description = "The name of a kept job.")
  private String job = "";

  @Option(names = "--from", paramLabel = "TIME", description = "The first time; included.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "The last time; included, a day to its end. Default: now.")
  private String to = "";

  @Option(
      names = "--order",
      paramLabel = "oldest|newest",
      description = "What runs first. Default: oldest.")
  private Order order = Order.OLDEST;

  @Option(names = "--at-most", paramLabel = "N", description = "So many at a time. Default: 1.")
  private int atMost = 1;

  @Option(names = "--queue", paramLabel = "NAME", description = "Default: the job's own.")
  private String queue = "";

  @Option(names = "--go-on", description = "Also when a run fails. Else the rest waits for you.")
  private boolean goOn;

  @Option(names = "--before-start", description = "Also times before the start of a cron schedule.")
  private boolean beforeStart;

  @Option(
      names = "--downstream",
      description = "And the jobs that come after it, for all times that its runs are part of.")
  private boolean downstream;

  @Option(names = "--dry-run", description = "Print what would run, and begin nothing.")
  private boolean dryRun;

  @Mixin private NamespaceOption namespace = new NamespaceOption();
  @Mixin private TargetOptions target = new TargetOptions();

  BackfillCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    if (job.isEmpty() || from.isEmpty()) {
      throw CliException.usage(
          "SB-CLI-400: say which job, and since when: signalbox backfill JOB --from 2026-01-31");
    }
    if (atMost < 1) {
      throw CliException.usage("SB-CLI-402: --at-most is 1 to 100, not " + atMost);
    }
    String fullName = namespace.job(context, job);
    BackfillRequest request =
        BackfillRequest.newBuilder()
            .setJob(fullName)
            .setFrom(from)
            .setTo(to)
            .setNewestFirst(order == Order.NEWEST)
            .setAtMost(atMost)
            .setGoOn(goOn)
            .setBeforeStart(beforeStart)
            .setQueue(FullName.ofQueue(FullName.namespace(fullName), queue))
            .setDryRun(dryRun)
            .setDownstream(downstream)
            .setRequestId("cli-" + UUID.randomUUID())
            .build();
    return print(
        target,
        stub -> stub.begin(request),
        backfill -> dryRun ? text().wouldRun(backfill) : text().begun(backfill));
  }

  @Command(
      name = "list",
      description = {"Lists backfills that go on, and the last that have ended.", ""},
      footer = {"", "Example:", "  signalbox backfill list"})
  int list(@Mixin NamespaceOption of, @Mixin TargetOptions options) {
    ListBackfillsRequest request =
        ListBackfillsRequest.newBuilder().setNamespace(of.given(context)).build();
    try (Session session = Session.open(context, options)) {
      List<Backfill> all = session.backfills(stub -> stub.list(request)).getBackfillsList();
      if (options.json) {
        all.forEach(each -> context.terminal().printOut(ProtoJson.line(each) + "\n"));
      } else {
        context.terminal().printOut(all.isEmpty() ? "no backfills\n" : text().list(all));
      }
      return ExitCode.SUCCEEDED;
    }
  }

  @Command(
      name = "status",
      description = {"Says how far a backfill is, and which of its runs failed.", ""},
      footer = {"", "Example:", "  signalbox backfill status b1"})
  int status(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    GetBackfillRequest request = GetBackfillRequest.newBuilder().setBackfill(id).build();
    return print(options, stub -> stub.get(request), text()::status);
  }

  @Command(
      name = "pause",
      description = {"Begins no more runs of a backfill. What runs goes on.", ""},
      footer = {"", "Example:", "  signalbox backfill pause b1"})
  int pause(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    return control(id, "PAUSE", options);
  }

  @Command(
      name = "resume",
      description = {"Lets a backfill go on with what has not run yet.", ""},
      footer = {"", "Example:", "  signalbox backfill resume b1"})
  int resume(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    return control(id, "RESUME", options);
  }

  @Command(
      name = "cancel",
      description = {"Ends a backfill, and cancels those of its runs that go on.", ""},
      footer = {"", "Example:", "  signalbox backfill cancel b1"})
  int cancel(
      @Parameters(paramLabel = "BACKFILL", description = ID) String id,
      @Mixin TargetOptions options) {
    return control(id, "CANCEL", options);
  }

  private int control(String id, String action, TargetOptions options) {
    ControlBackfillRequest request =
        ControlBackfillRequest.newBuilder().setBackfill(id).setAction(action).build();
    return print(options, stub -> stub.control(request), text()::status);
  }

  private int print(
      TargetOptions options,
      Function<BackfillServiceGrpc.BackfillServiceBlockingStub, Backfill> call,
      Function<Backfill, String> shown) {
    try (Session session = Session.open(context, options)) {
      Backfill backfill = session.backfills(call);
      context
          .terminal()
          .printOut(options.json ? ProtoJson.document(backfill) + "\n" : shown.apply(backfill));
      return ExitCode.SUCCEEDED;
    }
  }

  private BackfillText text() {
    return new BackfillText(context.terminal().outStyle(), context.clock().getZone());
  }
}
