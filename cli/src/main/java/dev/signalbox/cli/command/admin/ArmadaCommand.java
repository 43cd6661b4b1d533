package dev.signalbox.cli.command.admin;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.ArmadaFigures;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJob;
import dev.signalbox.api.v1.ArmadaJobSet;
import dev.signalbox.api.v1.ArmadaJobsAnswer;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ArmadaJobsResponse;
import dev.signalbox.api.v1.ForgetArmadaJobSetRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsResponse;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.session.ClientCommand;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.ProtoJson;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.error.ErrorCode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "armada",
    customSynopsis = {
      "signalbox armada status [--follow] QUEUE JOBSET",
      "       signalbox armada sets",
      "       signalbox armada forget QUEUE JOBSET"
    },
    description = {
      "Show the status of Armada jobs.",
      "",
      "The server must be configured with `armada.target`."
    },
    footer = {
      "Examples:",
      "  signalbox armada status etl nightly --follow",
      "  signalbox armada status etl nightly --json | jq -r 'select(.state == \"FAILED\").id'",
      "  signalbox armada sets"
    })
public final class ArmadaCommand extends ClientCommand {
  private static final Duration WAIT = Duration.ofSeconds(25);

  /**
   * The long-poll timeout while Armada is unreachable. A poll returns early only when a job
   * changes, so a short timeout is needed to notice that Armada has recovered.
   */
  private static final Duration OUTAGE_WAIT = Duration.ofSeconds(1);

  private static final Set<String> ENDS =
      Set.of("SUCCEEDED", "FAILED", "CANCELLED", "PREEMPTED", "REJECTED");

  /** Shell completion candidates. */
  static final class Actions extends ArrayList<String> {
    private static final long serialVersionUID = 1L;

    Actions() {
      super(List.of("status", "sets", "forget"));
    }
  }

  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      completionCandidates = Actions.class,
      description = {
        "status: show the jobs of a job set.",
        "sets: list the known job sets.",
        "forget: stop tracking a job set."
      })
  private String action = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "QUEUE", description = "The Armada queue.")
  private String queue = "";

  @Parameters(index = "2", arity = "0..1", paramLabel = "JOBSET", description = "The job set.")
  private String jobSet = "";

  @Option(names = "--follow", description = "Show each change until all jobs have finished.")
  private boolean follow;

  /** The last warning printed, kept to avoid repeating it. */
  private String problem = "";

  public ArmadaCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    if (!new Actions().contains(action) || (!action.equals("sets") && jobSet.isEmpty())) {
      throw CliException.usage(
          ErrorCode.CLI_INVALID_VALUE,
          "usage: signalbox armada status QUEUE JOBSET, or signalbox armada sets");
    }
    try (Session session = open()) {
      switch (action) {
        case "status" -> status(session);
        case "sets" -> sets(session);
        default -> forget(session);
      }
      return ExitCode.SUCCEEDED;
    }
  }

  private <T> T call(Session session, Function<ArmadaGrpc.ArmadaBlockingStub, T> call) {
    RetryPeriod retryPeriod = follow ? RetryPeriod.FOLLOW : session.retryPeriod();
    return session
        .link()
        .call(
            retryPeriod,
            stub -> {
              try {
                return call.apply(
                    ArmadaGrpc.newBlockingStub(stub.getChannel())
                        .withDeadline(stub.getCallOptions().getDeadline()));
              } catch (StatusRuntimeException e) {
                throw e.getStatus().getCode() == Status.Code.UNIMPLEMENTED ? noArmada() : e;
              }
            });
  }

  private static StatusRuntimeException noArmada() {
    return Status.UNIMPLEMENTED
        .withDescription(
            ErrorCode.ARMADA_NOT_CONFIGURED.message(
                "this server is not configured for Armada; start it with --armada.target"
                    + " HOST:PORT"))
        .asRuntimeException();
  }

  // ---- status --------------------------------------------------------------------------------

  private void status(Session session) {
    ArmadaJobsRequest.Builder request =
        ArmadaJobsRequest.newBuilder()
            .addQueries(ArmadaJobsQuery.newBuilder().setQueue(queue).setJobSet(jobSet));
    Map<String, ArmadaJob> jobs = new TreeMap<>();
    ArmadaJobsResponse response = ask(session, request, jobs);
    while (response.getMore()) {
      response = ask(session, request, jobs);
    }
    ArmadaJobsAnswer answer = response.getAnswers(0);
    if (!follow && !answer.getProblem().isEmpty() && !answer.hasAsOf()) {
      throw new CliException(ExitCode.UNREACHABLE, unknown(answer));
    }
    Terminal terminal = context.terminal();
    if (!target.json) {
      terminal.printOut(table(jobs) + summary(jobs));
    }
    warn(answer);
    while (follow && !over(jobs, answer)) {
      request.setWait(Times.duration(answer.getProblem().isEmpty() ? WAIT : OUTAGE_WAIT));
      terminal.flush();
      answer = ask(session, request, jobs).getAnswers(0);
      if (!target.json) {
        answer.getJobsList().forEach(job -> terminal.printOut(line(job)));
      }
      warn(answer);
    }
  }

  private static boolean over(Map<String, ArmadaJob> jobs, ArmadaJobsAnswer answer) {
    return !jobs.isEmpty()
        && answer.getProblem().isEmpty()
        && jobs.values().stream().allMatch(job -> ENDS.contains(job.getState()));
  }

  private void warn(ArmadaJobsAnswer answer) {
    if (!answer.getProblem().equals(problem)) {
      problem = answer.getProblem();
      String text =
          answer.hasAsOf()
              ? "as of " + Times.instant(answer.getAsOf()) + ": " + problem
              : unknown(answer);
      context.terminal().printErr(problem.isEmpty() ? "" : text + "\n");
      context.terminal().flushErr();
    }
  }

  private String unknown(ArmadaJobsAnswer answer) {
    String why = answer.getProblem();
    return ErrorCode.isCoded(why)
        ? why
        : ErrorCode.ARMADA_JOB_SET_PENDING.message(
            "the jobs of job set \"%s\" of queue \"%s\" are not known yet: %s; try again"
                .formatted(jobSet, queue, why));
  }

  /** Fetches the changed jobs into {@code jobs}, and advances the request's token. */
  private ArmadaJobsResponse ask(
      Session session, ArmadaJobsRequest.Builder request, Map<String, ArmadaJob> jobs) {
    ArmadaJobsResponse response = call(session, stub -> stub.getJobs(request.build()));
    request.setToken(response.getToken());
    for (ArmadaJob job : response.getAnswers(0).getJobsList()) {
      jobs.put(job.getId(), job);
      if (target.json) {
        context.terminal().printOut(ProtoJson.line(job) + "\n");
      }
    }
    return response;
  }

  private String table(Map<String, ArmadaJob> jobs) {
    Table table = new Table("JOB", "STATE", "SINCE", "REASON");
    for (ArmadaJob job : jobs.values()) {
      table.row(
          job.getId(),
          job.getState(),
          time(job.getChangeTime()),
          job.getReason().lines().findFirst().orElse(""));
    }
    return jobs.isEmpty() ? "" : table.text(context.terminal());
  }

  private static String summary(Map<String, ArmadaJob> jobs) {
    Map<String, Integer> counts = new TreeMap<>();
    jobs.values().forEach(job -> counts.merge(job.getState(), 1, Integer::sum));
    List<String> parts = new ArrayList<>();
    counts.forEach((state, count) -> parts.add(count + " " + state));
    return jobs.isEmpty() ? "no jobs\n" : String.join(", ", parts) + "\n";
  }

  private String line(ArmadaJob job) {
    String reason = job.getReason().lines().findFirst().orElse("");
    return "%s  %s  %s%s%n"
        .formatted(
            time(job.getChangeTime()),
            job.getId(),
            job.getState(),
            reason.isEmpty() ? "" : "  " + reason);
  }

  // ---- sets ----------------------------------------------------------------------------------

  private void sets(Session session) {
    ListArmadaJobSetsResponse response =
        Session.joinPages(
            ListArmadaJobSetsRequest.newBuilder().setPageSize(1_000).build(),
            request -> call(session, stub -> stub.listJobSets(request)));
    Terminal terminal = context.terminal();
    if (target.json) {
      terminal.printOut(ProtoJson.document(response) + "\n");
      return;
    }
    Table table = new Table("QUEUE", "JOBSET", "JOBS", "LIVE", "AS OF");
    for (ArmadaJobSet set : response.getSetsList()) {
      boolean fresh = set.getProblem().isEmpty();
      table.row(
          set.getQueue(),
          set.getJobSet(),
          set.getJobs(),
          set.getLiveJobs(),
          fresh
              ? "now"
              : (set.hasAsOf() ? time(set.getAsOf()) : "never") + ", " + set.getProblem());
    }
    terminal.printOut(
        response.getSetsCount() == 0 ? "no job sets\n" : table.text(context.terminal()));
    if (!response.hasFigures()) {
      return;
    }
    ArmadaFigures figures = response.getFigures();
    terminal.printOut(
        "%,d jobs, %,d streams; since start-up: %,d events, %,d queries answered, %,d forwarded to Armada%n"
            .formatted(
                figures.getJobs(),
                figures.getStreams(),
                figures.getEvents(),
                figures.getAnswered(),
                figures.getPassedOn()));
  }

  private void forget(Session session) {
    ForgetArmadaJobSetRequest request =
        ForgetArmadaJobSetRequest.newBuilder().setQueue(queue).setJobSet(jobSet).build();
    call(session, stub -> stub.forgetJobSet(request));
  }

  // ---- common --------------------------------------------------------------------------------

  private String time(Timestamp time) {
    return Times.full(time, context.clock().getZone());
  }
}
