package dev.signalbox.server.access;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck.Problem;
import dev.signalbox.server.access.ServiceException.Kind;
import dev.signalbox.server.output.OutputAway;
import dev.signalbox.server.replica.StateUnavailable;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The words in which calls are refused. */
public final class Refusals {
  private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
  private static final int PROBLEMS_TOLD = 10;

  private Refusals() {}

  /** The same for whatever is wrong with it. */
  public static ServiceException badToken() {
    return new ServiceException(
        Kind.INVALID,
        "SB-TOKEN-400",
        "the token is not valid for this cluster; submit again to get a new token");
  }

  public static ServiceException otherRun(RunId run) {
    return new ServiceException(
        Kind.INVALID, "SB-TOKEN-400", "the token belongs to another run, not to " + run);
  }

  /** Of a run that is not known, or not any more. */
  public static ServiceException noSuchRun(String text) {
    return new ServiceException(
        Kind.NOT_FOUND,
        "SB-RUN-404",
        "run "
            + Quoting.quote(text)
            + " does not exist, or its retention has ended. To list the runs, use `signalbox"
            + " list`");
  }

  /** Of a decision that comes too late. */
  public static ServiceException ended(RunId run) {
    return new ServiceException(
        Kind.CONFLICT,
        "SB-TASK-409",
        "run "
            + run
            + " has ended, so its tasks cannot be marked; to run them again, use `signalbox"
            + " retry`");
  }

  public static ServiceException noRunOf(String job) {
    return new ServiceException(
        Kind.NOT_FOUND,
        "SB-RUN-404",
        "job "
            + Quoting.quote(job)
            + " has no runs, or their retention has ended. To list the runs, use `signalbox list`");
  }

  /**
   * Of a kept job.
   *
   * @param hint what was probably meant, as a sentence; may be empty
   */
  public static ServiceException noSuchJob(String name, String hint) {
    return new ServiceException(
        Kind.NOT_FOUND,
        "SB-JOB-410",
        "job "
            + Quoting.quote(name)
            + " is not registered."
            + hint
            + " To list the registered jobs, use `signalbox job list`");
  }

  public static ServiceException noSuchBackfill(String id) {
    return new ServiceException(
        Kind.NOT_FOUND,
        "SB-BACKFILL-404",
        "backfill "
            + Quoting.quote(id)
            + " does not exist. To list recent backfills, use `signalbox backfill list`");
  }

  public static ServiceException noSuchAlertChannel(String name, String hint) {
    return new ServiceException(
        Kind.NOT_FOUND,
        "SB-ALERT-404",
        "alert channel "
            + Quoting.quote(name)
            + " does not exist."
            + hint
            + " Define it with alerts.NAME.url in the server's configuration");
  }

  public static ServiceException noInput(RunId run) {
    return new ServiceException(
        Kind.INVALID,
        "SB-INPUT-400",
        "the task of run " + run + " does not accept input; to send input, submit it with `input`");
  }

  /** A request that is malformed or out of its bounds. */
  public static ServiceException badRequest(String text) {
    return new ServiceException(Kind.INVALID, "SB-REQUEST-400", text);
  }

  public static ServiceException badSpec(List<Problem> problems) {
    String told =
        problems.stream()
            .limit(PROBLEMS_TOLD)
            .map(Problem::toString)
            .collect(Collectors.joining("; "));
    int more = problems.size() - PROBLEMS_TOLD;
    return new ServiceException(
        Kind.INVALID, "SB-SPEC-400", more > 0 ? told + "; and " + more + " more" : told);
  }

  /**
   * Of a document: the first problem's code, and each with its place.
   *
   * @param name of the document; may be empty
   */
  public static ServiceException badDocument(
      String name, List<dev.signalbox.jobfile.yaml.Problem> problems) {
    String told =
        problems.stream()
            .limit(PROBLEMS_TOLD)
            .map(problem -> problem.show(name.isEmpty() ? "document" : name))
            .collect(Collectors.joining("; "));
    String code = problems.getFirst().code();
    return new ServiceException(Kind.INVALID, code, told.replaceFirst(code + ": ", ""));
  }

  public static ServiceException sameJob(String name) {
    return new ServiceException(
        Kind.INVALID,
        "SB-JOB-406",
        "two documents define the job " + Quoting.quote(name) + "; rename one of them");
  }

  /** Of several documents, each with what is wrong with it: the first one's code. */
  public static ServiceException badDocuments(List<ServiceException> problems) {
    String told = problems.stream().map(ServiceException::text).collect(Collectors.joining("; "));
    return new ServiceException(Kind.INVALID, problems.getFirst().code(), told);
  }

  public static ServiceException tooManyWaiting(int max) {
    return new ServiceException(
        Kind.EXHAUSTED,
        "SB-FETCH-429",
        "the limit of "
            + max
            + " waiting fetches is reached; fetch without `wait`, or retry later");
  }

  public static ServiceException tooMuchUnderWay() {
    return new ServiceException(
        Kind.EXHAUSTED,
        "SB-NODE-429",
        "the server has too many requests in progress; retry in a moment");
  }

  public static ServiceException notAppliedYet() {
    return new ServiceException(
        Kind.UNAVAILABLE,
        "SB-NODE-503",
        "this server has not caught up with the token yet; retry in a moment");
  }

  private static ServiceException ofTask(Decision.Reason reason, String value) {
    return switch (reason) {
      case UNKNOWN_TASK ->
          new ServiceException(
              Kind.NOT_FOUND,
              "SB-TASK-404",
              "task " + value + " does not exist; to list the run's tasks, use `signalbox status`");
      case RUN_QUEUED ->
          new ServiceException(
              Kind.CONFLICT,
              "SB-TASK-409",
              "run " + value + " is still queued; mark its tasks after it has started");
      default ->
          new ServiceException(
              Kind.CONFLICT,
              "SB-TASK-409",
              "task " + value + " is running or has ended, so it cannot be marked");
    };
  }

  /** Queues, and how much may go on at a time. */
  private static ServiceException ofLimit(Decision.Rejected rejected, String value) {
    return switch (rejected.reason()) {
      case UNKNOWN_QUEUE ->
          new ServiceException(
              Kind.NOT_FOUND,
              "SB-QUEUE-404",
              "queue "
                  + value
                  + " does not exist; use \"default\", or create it with `signalbox queue set`");
      case QUEUE_USED ->
          new ServiceException(
              Kind.CONFLICT,
              "SB-QUEUE-409",
              "queue "
                  + value
                  + " still has runs; wait for them or cancel them before you delete it");
      case JOB_FULL ->
          new ServiceException(
              Kind.CONFLICT,
              "SB-RUN-409",
              "job "
                  + value
                  + " is at its concurrency limit and rejects further runs; submit again when a run"
                  + " has ended: signalbox list --name "
                  + rejected.detail());
      default ->
          new ServiceException(
              Kind.EXHAUSTED,
              "SB-QUEUE-429",
              "the cluster has reached its limit of "
                  + rejected.detail()
                  + (rejected.reason() == Decision.Reason.TOO_MANY_QUEUES
                      ? " queues; delete some"
                      : " namespaces that are active or have a weight; reset some weights to 1"));
    };
  }

  /** What a rejection says to the client. */
  public static ServiceException rejected(Decision.Rejected rejected) {
    String value = Quoting.quote(rejected.detail());
    return switch (rejected.reason()) {
      case UNKNOWN_RUN -> noSuchRun(rejected.detail());
      case UNKNOWN_TASK, TASK_BEGUN, RUN_QUEUED -> ofTask(rejected.reason(), value);
      case REQUEST_CONFLICT ->
          new ServiceException(
              Kind.CONFLICT,
              "SB-REQUEST-409",
              "request id "
                  + value
                  + " was used for a different submission in the last 24 h; use a new id, or send"
                  + " the same body");
      case UNKNOWN_QUEUE, QUEUE_USED, JOB_FULL, TOO_MANY_QUEUES, TOO_MANY_NAMESPACES ->
          ofLimit(rejected, value);
      case TOO_MANY_RUNS ->
          new ServiceException(
              Kind.EXHAUSTED,
              "SB-RUN-429",
              "the limit of " + rejected.detail() + " live runs is reached; submit later");
      case TOO_MANY_REQUESTS ->
          new ServiceException(
              Kind.EXHAUSTED,
              "SB-REQUEST-429",
              "the limit of "
                  + rejected.detail()
                  + " request ids in 24 h is reached; submit without an id, or retry later");
      case UNKNOWN_JOB -> noSuchJob(rejected.detail(), "");
      case JOB_CHANGED, TOO_MANY_JOBS, JOB_ORDER -> refusedJobs(rejected);
      case UNKNOWN_BACKFILL -> noSuchBackfill(rejected.detail());
      case BACKFILL_ENDED, BACKFILL_OVERLAPS, TICK_LIVE, TOO_MANY_BACKFILLS ->
          refusedBackfill(rejected);
      case UNKNOWN_VALUE, TOO_MANY_VALUES -> ofValue(SharedValue.Kind.SECRET, rejected);
      case WRONG_ENGINE -> ServiceException.of(Kind.INVALID, "SB-SPEC-400: " + rejected.detail());
      case FEATURE_LEVEL -> notFinalized(rejected.detail());
      case AUTH_CHANGED, TOO_MANY_AUTH_RECORDS -> AuthErrors.rejected(rejected);
      case NO_VARIABLE -> ServiceException.of(Kind.NOT_FOUND, rejected.detail());
      // Nothing that a client asks for can be refused for these.
      case UNKNOWN_WORKER, WORKER_FULL, QUEUE_FULL, TASK_NOT_READY, STALE_FENCE, ABANDONED ->
          internal(new IllegalStateException(rejected.toString()));
    };
  }

  public static ServiceException cutOff() {
    return new ServiceException(
        Kind.UNAVAILABLE,
        "SB-NODE-503",
        "this server cannot reach a leader; try another server, or see signalbox cluster status");
  }

  private static ServiceException notFinalized(String detail) {
    return new ServiceException(
        Kind.CONFLICT,
        "SB-UPGRADE-412",
        detail + ". Upgrade all servers and workers, then run: signalbox cluster upgrade finalize");
  }

  /** A change of secrets or variables that was not made. */
  public static ServiceException ofValue(SharedValue.Kind kind, Decision.Rejected rejected) {
    String what = rejected.detail();
    boolean secret = kind == SharedValue.Kind.SECRET;
    String word = secret ? "secret" : "variable";
    return rejected.reason() == Decision.Reason.UNKNOWN_VALUE
        ? new ServiceException(
            Kind.NOT_FOUND,
            secret ? "SB-SECRET-404" : "SB-VARIABLE-404",
            "%s %s does not exist; to list the existing ones, use `signalbox %s list`"
                .formatted(word, Quoting.quote(what), word))
        : new ServiceException(
            Kind.EXHAUSTED,
            secret ? "SB-SECRET-429" : "SB-VARIABLE-429",
            "the cluster has reached its limit of "
                + what
                + " secrets and variables, or 64 MiB in total; delete some");
  }

  /** A change of kept jobs that was not made. */
  private static ServiceException refusedJobs(Decision.Rejected rejected) {
    String what = rejected.detail();
    return switch (rejected.reason()) {
      case JOB_CHANGED ->
          new ServiceException(
              Kind.CONFLICT,
              "SB-JOB-409",
              "job "
                  + Quoting.quote(what)
                  + " was changed concurrently, so nothing was applied; review the change and try"
                  + " again");
      case TOO_MANY_JOBS ->
          new ServiceException(
              Kind.EXHAUSTED,
              "SB-JOB-429",
              "the cluster has reached its limit of " + what + " registered jobs; delete some");
      default -> new ServiceException(Kind.CONFLICT, "SB-JOB-411", what + "; nothing was changed");
    };
  }

  private static ServiceException refusedBackfill(Decision.Rejected rejected) {
    String what = rejected.detail();
    String why =
        switch (rejected.reason()) {
          case BACKFILL_ENDED -> "backfill " + what + " has ended";
          case BACKFILL_OVERLAPS ->
              "the range overlaps the live backfill "
                  + what
                  + "; wait for it, or run `signalbox backfill cancel "
                  + what
                  + "`";
          case TICK_LIVE ->
              "run " + what + " for one of these times is still live; wait for it to end";
          default -> "the limit of " + what + " live backfills is reached; wait for one to end";
        };
    return new ServiceException(Kind.CONFLICT, "SB-BACKFILL-409", why);
  }

  public static ServiceException noLeader() {
    return new ServiceException(
        Kind.UNAVAILABLE,
        "SB-NODE-503",
        "the cluster has no leader, so it rejects changes; retry in a moment. If this"
            + " persists, it has lost quorum: `signalbox cluster status` shows which servers"
            + " are down");
  }

  public static ServiceException outcomeUnknown() {
    return new ServiceException(
        Kind.OUTCOME_UNKNOWN,
        "SB-NODE-504",
        "the request may have succeeded or failed; check its effect, or retry a submission with"
            + " the same request id");
  }

  static ServiceException unavailable(StateUnavailable e) {
    String text = String.valueOf(e.getMessage());
    return switch (e.kind()) {
      case NOT_LEADER -> noLeader();
      case DISK_FULL ->
          text.startsWith("SB-")
              ? ServiceException.of(Kind.DISK_FULL, text)
              : new ServiceException(Kind.DISK_FULL, "SB-DISK-507", text);
      case OVERLOADED ->
          text.startsWith("SB-") ? ServiceException.of(Kind.EXHAUSTED, text) : tooMuchUnderWay();
      case OUTCOME_UNKNOWN -> outcomeUnknown();
      case CLOSED ->
          new ServiceException(
              Kind.UNAVAILABLE, "SB-NODE-503", "this server is stopping; retry in a moment");
    };
  }

  /** Whatever went wrong, as something that may go to the client. */
  public static ServiceException from(Throwable failure) {
    return switch (failure) {
      case CompletionException e when e.getCause() != null -> from(e.getCause());
      case ServiceException e -> e;
      case StateUnavailable e -> unavailable(e);
      case OutputAway e -> ServiceException.of(Kind.UNAVAILABLE, String.valueOf(e.getMessage()));
      default -> internal(failure);
    };
  }

  /** A bug or broken I/O: the log has it in full, the client the id to find it by. */
  private static ServiceException internal(Throwable failure) {
    String id = UUID.randomUUID().toString().substring(0, 8);
    LOG.error("event=internal_error id={}", id, failure);
    return new ServiceException(
        Kind.INTERNAL,
        "SB-INTERNAL-500",
        "internal server error; search the server's log for the id " + id);
  }
}
