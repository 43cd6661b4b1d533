package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.Run;
import dev.signalbox.cli.render.RunText;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.NamespaceOption;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.ProtoJson;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.text.Nearest;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    customSynopsis = "signalbox list [OPTIONS]",
    description = "List runs, newest first.",
    footer = {
      "Examples:",
      "  signalbox list",
      "  signalbox list --state failed,cancelled --since 24h",
      "  signalbox list --unresolved",
      "  signalbox list --error \"connection refused\" --since 7d",
      "  signalbox list --search report --cause schedule",
      "  signalbox list --name weather --limit 500 --json | jq -r .id"
    })
public final class ListCommand extends ClientCommand {
  private static final int PAGE_MAX = 1_000;
  private static final int LIMIT_MAX = 1_000_000;
  private static final List<String> STATES =
      List.of("QUEUED", "RUNNING", "SUCCEEDED", "FAILED", "CANCELLED");

  /** Shell completion candidates. */
  static final class States extends ArrayList<String> {
    private static final long serialVersionUID = 1L;

    States() {
      super(STATES.stream().map(state -> state.toLowerCase(Locale.ROOT)).toList());
    }
  }

  @Option(
      names = "--state",
      split = ",",
      completionCandidates = States.class,
      paramLabel = "STATE",
      description =
          "Filter by state: queued, running, succeeded, failed or cancelled. Separate"
              + " several states with commas.")
  private List<String> states = new ArrayList<>();

  @Option(names = "--name", paramLabel = "NAME", description = "List only the runs of this job.")
  private @Nullable String name;

  @Option(
      names = "--queue",
      paramLabel = "QUEUE",
      description = "List only the runs in this queue.")
  private @Nullable String queue;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "List only runs created since this time, such as 24h, 2026-01-31 or"
              + " 2026-01-31T12:00:00Z.")
  private @Nullable String since;

  @Option(
      names = "--search",
      paramLabel = "TEXT",
      description = "List only runs whose name contains this text, ignoring case.")
  private String search = "";

  @Option(
      names = "--error",
      paramLabel = "TEXT",
      description =
          "List only failed runs with this text in an error message, ignoring case. Use --state for other runs. Logs are not searched.")
  private String error = "";

  @Option(
      names = "--cause",
      split = ",",
      paramLabel = "CAUSE",
      description =
          "Filter by cause: manual, schedule, backfill, retry, dataset, session or empty_poll. Separate several causes with commas.")
  private List<String> causes = new ArrayList<>();

  @Option(
      names = "--backfill",
      paramLabel = "ID",
      description = "List only the runs of this backfill, such as b7.")
  private String backfill = "";

  @Option(
      names = "--started-by",
      paramLabel = "NAME",
      description = "List only runs that this user or token started.")
  private String startedBy = "";

  @Option(names = "--late", description = "List only queued and running runs that are late.")
  private boolean late;

  @Option(
      names = "--unresolved",
      description =
          "List only failed runs that no later run has repaired or repeated, without ad hoc queries.")
  private boolean unresolved;

  @Option(
      names = "--warning",
      arity = "0..1",
      fallbackValue = "*",
      paramLabel = "CODE",
      description = "List only runs that have a warning, or one with this code.")
  private String warningCode = "";

  @Option(names = "--all", description = "Include interactive SQL sessions.")
  private boolean all;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The maximum number of runs to list. Default: 50.")
  private int limit = 50;

  @Option(
      names = "--page-token",
      paramLabel = "TEXT",
      description = "Continue an earlier listing from this page token.")
  private String pageToken = "";

  @Mixin private NamespaceOption namespace = new NamespaceOption();

  public ListCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    if (limit < 1 || limit > LIMIT_MAX) {
      throw CliException.invalid("--limit", limit, "1 to " + LIMIT_MAX);
    }
    ListRequest.Builder request = filters();
    Terminal terminal = context.terminal();
    List<Run> shown = new ArrayList<>();
    int left = limit;
    String next = pageToken;
    String warning;
    try (Session session = open()) {
      do {
        ListRequest page = request.setPageToken(next).setPageSize(Math.min(left, PAGE_MAX)).build();
        ListResponse found = session.call(stub -> stub.list(page));
        if (target.json) {
          found.getRunsList().forEach(run -> terminal.printOut(ProtoJson.line(run) + "\n"));
        } else {
          for (Run run : found.getRunsList()) {
            shown.add(
                error.isEmpty() ? run : run.toBuilder().setMessage(run.getMatchedError()).build());
          }
        }
        left -= found.getRunsCount();
        next = found.getNextPageToken();
        warning = found.getRetentionWarning();
      } while (left > 0 && !next.isEmpty());
      if (!target.json) {
        print(shown, session.options());
      }
    }
    terminal.flush();
    if (!warning.isEmpty()) {
      terminal.printErr("warning: " + warning + "\n");
    }
    if (!next.isEmpty()) {
      terminal.printErr("more: --page-token " + next + ", or a higher --limit\n");
    }
    return ExitCode.SUCCEEDED;
  }

  private void print(List<Run> runs, String options) {
    Terminal terminal = context.terminal();
    RunText text = new RunText(terminal, context.clock());
    terminal.printOut(runs.isEmpty() ? "no runs\n" : text.list(runs));
    if (terminal.outIsTerminal()) {
      terminal.printOut(text.latestFailure(runs, options));
    }
  }

  private ListRequest.Builder filters() {
    ListRequest.Builder request = ListRequest.newBuilder();
    for (String state : states) {
      String word = state.strip().toUpperCase(Locale.ROOT);
      if (!STATES.contains(word)) {
        throw CliException.invalid(
            "--state",
            state,
            "one of " + String.join(", ", STATES) + Nearest.sentence(word, STATES));
      }
      request.addStates(word);
    }
    namespace.filter(context, request, name, queue);
    request.setSessions(all).setSearch(search).setBackfill(backfill).setStartedBy(startedBy);
    request
        .setUnresolved(unresolved)
        .setError(error)
        .setWarning(warningCode)
        .setLate(late)
        .addAllCauses(causes.stream().map(String::strip).toList());
    if (since != null) {
      request.setCreatedAfter(Times.timestamp(since(context, since)));
    }
    return request;
  }

  /** Parses {@code --since}: a duration before now, a date or an ISO instant. */
  static Instant since(ProcessContext context, String text) {
    var ago = Durations.parse(text);
    if (ago.isPresent()) {
      return context.clock().instant().minus(ago.get());
    }
    try {
      return text.length() == 10
          ? LocalDate.parse(text).atStartOfDay(context.clock().getZone()).toInstant()
          : Instant.parse(text);
    } catch (DateTimeException e) {
      throw CliException.invalid(
          "--since",
          text,
          "a duration, date or time, such as 24h, 2026-01-31 or 2026-01-31T12:00:00Z");
    }
  }
}
