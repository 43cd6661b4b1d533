package dev.signalbox.cli.command.dataset;

import dev.signalbox.api.v1.DatasetInfo;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.GetDatasetRequest;
import dev.signalbox.api.v1.ListDatasetsRequest;
import dev.signalbox.api.v1.ListDatasetsResponse;
import dev.signalbox.api.v1.TriggerRequest;
import dev.signalbox.api.v1.UpdateDatasetRequest;
import dev.signalbox.cli.render.DatasetText;
import dev.signalbox.cli.session.CommandGroup;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.JobFiles;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.jobfile.schedule.WindowText;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dataset",
    customSynopsis = "signalbox dataset ACTION [OPTIONS] [ARGS]",
    description = {
      "Show datasets and record their updates.",
      "",
      "A dataset is a name for data that jobs produce. Its updates can start other jobs."
    },
    footer = {
      "Examples:",
      "  signalbox dataset list",
      "  signalbox dataset update orders --window 2026-01-31"
    })
public final class DatasetCommand extends CommandGroup {
  private static final String NAME = "The dataset's name.";

  public DatasetCommand(ProcessContext context) {
    super(context);
  }

  @Command(
      description = "List datasets with their latest updates.",
      footer = {
        "Examples:",
        "  signalbox dataset list -n team-a",
        "  signalbox dataset list --stale --json | jq -r .name"
      })
  void list(
      @Option(
              names = "--search",
              paramLabel = "TEXT",
              defaultValue = "",
              description = "Only datasets whose name contains this text, ignoring case.")
          String search,
      @Option(names = "--stale", description = "Only datasets that exceed their maximum age.")
          boolean stale,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request =
        ListDatasetsRequest.newBuilder()
            .setNamespace(namespace.given(context))
            .setSearch(search)
            .setStale(stale)
            .build();
    try (Session session = Session.open(context, target)) {
      List<DatasetInfo> all =
          session.list(
              DatasetServiceGrpc.getListMethod(), request, ListDatasetsResponse::getDatasetsList);
      target
          .printer(context)
          .list(
              all,
              (stale || !search.isEmpty()) ? "no matching datasets" : "no datasets",
              () -> text().list(all));
    }
  }

  @Command(
      description = "Show a dataset's producers, consumers, checks, gaps and latest updates.",
      footer = {"Example:", "  signalbox dataset get orders"})
  void get(
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--key",
              paramLabel = "KEY",
              defaultValue = "",
              description = "Only the gaps and updates of this key.")
          String key,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request =
        GetDatasetRequest.newBuilder().setDataset(namespace.job(context, name)).setKey(key).build();
    DatasetInfo dataset = target.call(context, DatasetServiceGrpc.getGetMethod(), request);
    target.printer(context).document(dataset, () -> text().details(dataset));
  }

  @Command(
      description = "Record an update of a dataset, which may start jobs.",
      footer = {
        "Examples:",
        "  signalbox dataset update orders --window 2026-01-31 -f rows=1200",
        "  signalbox dataset update clicks --window 2026-01-31T03:00Z/2026-01-31T04:00Z"
      })
  void update(
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Mixin UpdateOptions options,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request =
        options
            .request()
            .setDataset(namespace.job(context, name))
            .setAuthor(JobFiles.author(context))
            .build();
    var response = target.call(context, DatasetServiceGrpc.getUpdateMethod(), request);
    response
        .getWarningsList()
        .forEach(text -> context.terminal().printErr("warning: " + text + "\n"));
    if (request.getEmpty()) {
      boolean whole = response.getEmptyKeys() == 0 && response.getWarningsCount() == 0;
      String text =
          request.getDataset() + (whole ? ":" : ": " + response.getEmptyKeys() + " of its keys");
      target.printer(context).line(response, text + " declared empty");
      return;
    }
    String jobs =
        response.getJobsCount() == 0 ? "no job" : DatasetText.names(response.getJobsList());
    // With a generated request id, a duplicate can only be this command's own retry.
    boolean repeated = response.getExisting() && !options.requestId.isEmpty();
    target
        .printer(context)
        .line(
            response,
            request.getDataset()
                + (repeated
                    ? " was already updated with this request id"
                    : " is updated; it is in the trigger of " + jobs));
  }

  static final class UpdateOptions {
    @Option(
        names = "--window",
        paramLabel = "WINDOW",
        description =
            "The interval of the data: a date in UTC, or START/END with dates or ISO times. END is exclusive.")
    private @Nullable String window;

    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "The key of the data, such as a customer. Default: all keys.")
    private String key = "";

    @Option(
        names = "--empty",
        description =
            "Record no update, but declare that the window's missing keys or outside deliveries have no data. Starts only jobs that wait for them.")
    private boolean empty;

    @Option(
        names = {"-f", "--field"},
        paramLabel = "NAME=VALUE",
        description = "A field of the update. May be repeated.")
    private List<String> fields = new ArrayList<>();

    @Option(
        names = "--request-id",
        paramLabel = "TEXT",
        description =
            "An idempotency key. Repeating the update with it records nothing, for 24 hours.")
    private String requestId = "";

    UpdateDatasetRequest.Builder request() {
      var request =
          UpdateDatasetRequest.newBuilder()
              .setKey(key)
              .setEmpty(empty)
              .setRequestId(requestId.isEmpty() ? "cli-" + UUID.randomUUID() : requestId);
      String text = window;
      if (text != null) {
        DataWindow parsed =
            WindowText.parse(text)
                .orElseThrow(() -> CliException.invalid("--window", text, WindowText.FORM));
        request.setWindowStart(parsed.start()).setWindowEnd(parsed.end());
      }
      for (String field : fields) {
        String[] parts = field.split("=", 2);
        if (parts.length < 2 || request.containsFields(parts[0])) {
          throw CliException.invalid("--field", field, "NAME=VALUE, once for each name");
        }
        request.putFields(parts[0], parts[1]);
      }
      return request;
    }
  }

  @Command(
      description = {
        "Delete the record of a dataset's updates and windows.",
        "",
        "The data itself does not change, and jobs keep their pending updates. The dataset stays",
        "listed while a job names it."
      },
      footer = {"Example:", "  signalbox dataset delete orders"})
  void delete(
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request = GetDatasetRequest.newBuilder().setDataset(namespace.job(context, name)).build();
    var response = target.call(context, DatasetServiceGrpc.getDeleteMethod(), request);
    target
        .printer(context)
        .line(response, "the updates of " + request.getDataset() + " are deleted");
  }

  @Command(
      description = "Discard the updates that have not started a run of a job yet.",
      footer = {"Example:", "  signalbox dataset discard revenue"})
  void discard(
      @Parameters(paramLabel = "JOB", description = "The job's name.") String job,
      @Mixin NamespaceOption namespace,
      @Mixin TargetOptions target) {
    var request = TriggerRequest.newBuilder().setJob(namespace.job(context, job)).build();
    var trigger = target.call(context, DatasetServiceGrpc.getDiscardUpdatesMethod(), request);
    target
        .printer(context)
        .line(
            trigger,
            trigger.getCondition().isEmpty()
                ? request.getJob() + " has no dataset trigger, and so no pending updates"
                : "the pending updates of " + request.getJob() + " are discarded");
  }

  private DatasetText text() {
    return new DatasetText(context.terminal(), context.clock().getZone());
  }
}
