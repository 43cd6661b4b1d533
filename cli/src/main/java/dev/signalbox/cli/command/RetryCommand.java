package dev.signalbox.cli.command;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.text.ProtoJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code signalbox retry}: an ended run's work again, as a new run. */
@Command(
    name = "retry",
    sortOptions = false,
    customSynopsis = "signalbox retry [OPTIONS] RUN|FILTERS",
    description = {
      "Does the work of an ended run again, as a new run, and follows it to its end.",
      "",
      "It has the same tasks and parameters, whatever has become of its job since.",
      "With filters all that failed or were cancelled are submitted again, each once a day.",
      ""
    },
    footer = {
      "",
      "Exit codes are those of run.",
      "",
      "Examples:",
      "  signalbox retry r42",
      "  signalbox rerun r42 -p day=2026-02-01     rerun is another name for retry",
      "  signalbox retry nightly --failed          what its latest run left undone",
      "  signalbox retry r42 --task load --downstream",
      "  signalbox retry --queue etl --since 6h    all that failed there"
    })
final class RetryCommand implements Callable<Integer> {
  private static final Set<String> ENDED_BADLY = Set.of("FAILED", "CANCELLED");

  private final ProcessContext context;

  @Parameters(
      arity = "0..1",
      paramLabel = "RUN",
      description = "A run's id or token, or a job's name: its latest run.")
  private String run = "";

  @Option(
      names = "--failed",
      description = "Only the tasks that did not succeed, and all that follows on them.")
  private boolean failed;

  @Option(
      names = "--done",
      paramLabel = "TASK",
      description = "As --failed, but this task was done by hand; may be repeated.")
  private List<String> done = new ArrayList<>();

  @Option(
      names = "--task",
      paramLabel = "TASK",
      description = "Only this task, however it ended; may be repeated.")
  private List<String> tasks = new ArrayList<>();

  @Option(names = "--downstream", description = "With --task: also all that follows on it.")
  private boolean downstream;

  @Option(names = "--reason", paramLabel = "TEXT", description = "Why; the new run keeps it.")
  private String reason = "";

  @Option(
      names = {"-p", "--param"},
      paramLabel = "NAME=VALUE",
      description = "Another value for a parameter; may be repeated.")
  private List<String> params = new ArrayList<>();

  @Mixin private RunFilters filters = new RunFilters();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private TargetOptions target = new TargetOptions();

  RetryCommand(ProcessContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    boolean many = filters.given(run);
    var shape = output.shape(target.json);
    try (Session session = Session.open(context, target)) {
      if (many) {
        return all(session);
      }
      RunRequest request = request(filters.one(context, run), "cli-" + UUID.randomUUID());
      return new RunDisplay(context, session, target.json, shape, false).run(request);
    }
  }

  /** Each piece of work once, though it may have been tried again by hand. */
  private int all(Session session) {
    List<Run> known = filters.find(context, session);
    // What was tried again already is the newer run's business.
    Set<String> retried = known.stream().map(Run::getRetryOf).collect(Collectors.toSet());
    List<Run> ended =
        known.stream()
            .filter(old -> ENDED_BADLY.contains(old.getState()) && !retried.contains(old.getId()))
            .toList();
    if (ended.isEmpty()) {
      context.terminal().printErr("no such run has failed\n");
    }
    return RunFilters.each(context, ended.reversed(), old -> submit(session, old));
  }

  private void submit(Session session, Run old) {
    // The same id gives the same run: so to repeat the command is safe.
    String id = "retry-" + old.getId() + (failed ? "-failed" : "");
    Job job = session.submit(request(old.getId(), id));
    context
        .terminal()
        .printOut(
            target.json
                ? ProtoJson.line(job) + "\n"
                : job.getId() + " does the work of " + old.getId() + " " + old.getName() + "\n");
  }

  private RunRequest request(String which, String requestId) {
    RunRequest.Builder request =
        RunRequest.newBuilder()
            .setRetry(which)
            .setUnfinished(failed || !done.isEmpty())
            .setRequestId(requestId);
    request
        .getRetryOptionsBuilder()
        .addAllTasks(tasks)
        .setDownstream(downstream)
        .addAllDone(done)
        .setReason(reason)
        .setAuthor(JobFiles.author(context));
    JobSource.putParams(params, request);
    return request.build();
  }
}
