package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.PlanRetryRequest;
import dev.signalbox.api.v1.RetryPlan;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunDetailsGrpc;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.render.RetryText;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.OutputOptions;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.source.JobFiles;
import dev.signalbox.cli.source.JobSource;
import dev.signalbox.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "retry",
    customSynopsis = "signalbox retry [OPTIONS] RUN|FILTERS",
    description = {
      "Retry a finished run as a new run and follow it until it finishes.",
      "",
      "The new run has the same version of the job, unless you pass --latest, and the same",
      "parameters. Tasks that do not run again pass on their earlier outputs and artifacts.",
      "With filters, all matching failed or cancelled runs are resubmitted, but not followed.",
      "Repeating the command within 24 hours does not create duplicate runs."
    },
    footer = {
      "The exit codes are the same as for signalbox run.",
      "",
      "Examples:",
      "  signalbox retry r42",
      "  signalbox rerun r42 -p day=2026-02-01     rerun is an alias of retry",
      "  signalbox retry nightly --failed          unsuccessful tasks of the latest run",
      "  signalbox retry r42 --failed --latest     continue with the corrected job",
      "  signalbox retry r42 --task load --downstream",
      "  signalbox retry r42 --task load.north     one item of a loop",
      "  signalbox retry --queue etl --since 6h    recent failed runs in the queue"
    })
public final class RetryCommand extends ClientCommand {
  private static final Set<String> ENDED_BADLY = Set.of("FAILED", "CANCELLED");

  @Parameters(
      arity = "0..1",
      paramLabel = "RUN",
      description = "A run id, a token, or a job name for its latest run.")
  private String run = "";

  @Option(
      names = "--failed",
      description = "Retry only the tasks that did not succeed, and their downstream tasks.")
  private boolean failed;

  @Option(
      names = "--done",
      paramLabel = "TASK",
      description =
          "Treat this task as completed manually. Implies --failed unless --task is given. May be repeated.")
  private List<String> done = new ArrayList<>();

  @Option(
      names = "--task",
      paramLabel = "TASK",
      description =
          "Retry only this task, loop or loop item, regardless of its outcome. May be repeated.")
  private List<String> tasks = new ArrayList<>();

  @Option(names = "--downstream", description = "With --task, also retry its downstream tasks.")
  private boolean downstream;

  @Option(
      names = "--latest",
      description = "Use the current version of the registered job. Tasks are matched by name.")
  private boolean latest;

  @Option(
      names = "--dry-run",
      description = "Print what would run and what has changed, without starting anything.")
  private boolean dryRun;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason to record in the new run.")
  private String reason = "";

  @Option(
      names = {"-p", "--param"},
      paramLabel = "NAME=VALUE",
      description = "Override a parameter. May be repeated.")
  private List<String> params = new ArrayList<>();

  @Option(
      names = "--unresolved",
      description = "With filters, take only the unresolved failures of registered jobs.")
  private boolean unresolved;

  @Mixin private RunFilters filters = new RunFilters();
  @Mixin private OutputOptions output = new OutputOptions();

  public RetryCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    boolean many = filters.given(run);
    var shape = output.shape(target.json);
    try (Session session = open()) {
      if (many) {
        return all(session);
      }
      RunRequest request = request(filters.one(context, run), "cli-" + UUID.randomUUID());
      if (dryRun) {
        preview(session, request);
        return ExitCode.SUCCEEDED;
      }
      return new RunDisplay(context, session, target.json, shape, false).run(request);
    }
  }

  /** Retries the matching unsuccessful runs, unless already retried, repaired or superseded. */
  private int all(Session session) {
    List<Run> known = filters.find(context, session);
    // In a chain of retries, only the newest run is retried.
    Set<String> retried = known.stream().map(Run::getRetryOf).collect(Collectors.toSet());
    List<Run> ended =
        known.stream()
            .filter(old -> ENDED_BADLY.contains(old.getState()) && !retried.contains(old.getId()))
            .filter(old -> old.getRepairedBy().isEmpty() && old.getSupersededBy().isEmpty())
            .filter(old -> (old.getUnresolved() && old.getJobVersion() > 0) || !unresolved)
            .toList();
    if (ended.isEmpty()) {
      context.terminal().printErr("no failed runs match the filters\n");
    }
    return RunFilters.each(context, ended.reversed(), old -> submit(session, old));
  }

  private void submit(Session session, Run old) {
    // A deterministic request id makes it safe to repeat the command.
    String id = "retry-" + old.getId() + (failed ? "-failed" : "") + (latest ? "-latest" : "");
    if (dryRun) {
      preview(session, request(old.getId(), id));
      return;
    }
    Job job = session.submit(request(old.getId(), id));
    target
        .printer(context)
        .line(
            job,
            job.getId()
                + " retries "
                + old.getId()
                + " "
                + old.getName()
                + (job.getNewerVersion() == 0
                    ? ""
                    : "; " + RetryText.newerVersion(job.getNewerVersion())));
    context.terminal().printErr(RetryText.warnings(job.getWarningsList()));
  }

  private void preview(Session session, RunRequest retry) {
    PlanRetryRequest request =
        PlanRetryRequest.newBuilder()
            .setRun(retry.getRetry())
            .setUnfinished(retry.getUnfinished())
            .addAllTasks(tasks)
            .setDownstream(downstream)
            .addAllDone(done)
            .setLatest(latest)
            .addAllParams(params)
            .build();
    RetryPlan plan = session.call(RunDetailsGrpc.getPlanRetryMethod(), request);
    target.printer(context).document(plan, () -> RetryText.plan(retry.getRetry(), plan));
  }

  private RunRequest request(String which, String requestId) {
    RunRequest.Builder request =
        RunRequest.newBuilder()
            .setRetry(which)
            .setUnfinished(failed || (!done.isEmpty() && tasks.isEmpty()))
            .setRequestId(requestId);
    request
        .getRetryOptionsBuilder()
        .addAllTasks(tasks)
        .setDownstream(downstream)
        .setLatest(latest)
        .addAllDone(done)
        .setReason(reason)
        .setAuthor(JobFiles.author(context));
    JobSource.putParams(params, request);
    return request.build();
  }
}
