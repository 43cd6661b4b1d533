package dev.signalbox.server.rpc;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck.Problem;
import dev.signalbox.server.raft.log.LogException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The errors that several handlers share, and the translation of rejected commands. */
public final class ApiErrors {
  private static final Logger LOG = LoggerFactory.getLogger(ApiErrors.class);
  private static final int PROBLEMS_SHOWN = 10;

  private ApiErrors() {}

  /** The error for an invalid run token, regardless of why it is invalid. */
  public static ServiceException badToken() {
    return new ServiceException(
        ErrorCode.TOKEN_INVALID,
        "the token is not valid for this cluster; submit again to get a new token");
  }

  public static ServiceException otherRun(RunId run) {
    return new ServiceException(
        ErrorCode.TOKEN_INVALID, "the token belongs to another run, not to " + run);
  }

  /** The run never existed, or has expired. */
  public static ServiceException noSuchRun(String text) {
    return new ServiceException(
        ErrorCode.RUN_NOT_FOUND,
        "run %s does not exist, or its retention has ended. To list the runs, use `signalbox list`"
            .formatted(Quoting.quote(text)));
  }

  public static ServiceException noRunOf(String job) {
    return new ServiceException(
        ErrorCode.RUN_NOT_FOUND,
        "job %s has no runs, or their retention has ended. To list the runs, use `signalbox list`"
            .formatted(Quoting.quote(job)));
  }

  /** The hint is a sentence that suggests a similar name, or empty. */
  public static ServiceException noSuchJob(String name, String hint) {
    return new ServiceException(
        ErrorCode.JOB_NOT_FOUND,
        "job %s is not registered.%s To list the registered jobs, use `signalbox job list`"
            .formatted(Quoting.quote(name), hint));
  }

  public static ServiceException noSuchBackfill(String id) {
    return new ServiceException(
        ErrorCode.BACKFILL_NOT_FOUND,
        "backfill %s does not exist. To list recent backfills, use `signalbox backfill list`"
            .formatted(Quoting.quote(id)));
  }

  /** A request that is malformed, or exceeds a limit. */
  public static ServiceException badRequest(String text) {
    return new ServiceException(ErrorCode.REQUEST_INVALID, text);
  }

  public static void rejectIfAny(List<Problem> problems) {
    if (!problems.isEmpty()) {
      throw badSpec(problems);
    }
  }

  public static ServiceException badSpec(List<Problem> problems) {
    String text =
        problems.stream()
            .limit(PROBLEMS_SHOWN)
            .map(Problem::toString)
            .collect(Collectors.joining("; "));
    int more = problems.size() - PROBLEMS_SHOWN;
    return new ServiceException(
        ErrorCode.SPEC_INVALID, more > 0 ? text + "; and " + more + " more" : text);
  }

  /** Uses the first problem's error code. The document's name may be empty. */
  public static ServiceException badDocument(
      String name, List<dev.signalbox.jobfile.yaml.Problem> problems) {
    String text =
        problems.stream()
            .limit(PROBLEMS_SHOWN)
            .map(problem -> problem.show(name.isEmpty() ? "document" : name))
            .collect(Collectors.joining("; "));
    ErrorCode code = problems.getFirst().code();
    return new ServiceException(code, ErrorCode.Status.INVALID, text.replaceFirst(code + ": ", ""));
  }

  public static ServiceException sameJob(String name) {
    return new ServiceException(
        ErrorCode.JOB_DUPLICATE,
        "two documents define the job " + Quoting.quote(name) + "; rename one of them");
  }

  /** Combines the errors of several documents, using the first error's code. */
  public static ServiceException badDocuments(List<ServiceException> problems) {
    String text = problems.stream().map(ServiceException::text).collect(Collectors.joining("; "));
    return new ServiceException(problems.getFirst().code(), ErrorCode.Status.INVALID, text);
  }

  public static ServiceException tooMuchUnderWay() {
    return new ServiceException(
        ErrorCode.SERVER_OVERLOADED,
        "the server has too many requests in progress; retry in a moment");
  }

  public static ServiceException notAppliedYet() {
    return new ServiceException(
        ErrorCode.SERVER_UNAVAILABLE,
        "this server has not caught up with the token yet; retry in a moment");
  }

  private static ServiceException ofTask(Decision.Reason reason, String value) {
    return switch (reason) {
      case UNKNOWN_TASK ->
          new ServiceException(
              ErrorCode.TASK_NOT_FOUND,
              "task " + value + " does not exist; to list the run's tasks, use `signalbox status`");
      case RUN_QUEUED ->
          new ServiceException(
              ErrorCode.TASK_NOT_MARKABLE,
              "run " + value + " is still queued; mark its tasks after it has started");
      default ->
          new ServiceException(
              ErrorCode.TASK_NOT_MARKABLE,
              "task " + value + " is running or has ended, so it cannot be marked");
    };
  }

  private static ServiceException ofLimit(Decision.Rejected rejected, String value) {
    return switch (rejected.reason()) {
      case UNKNOWN_QUEUE ->
          new ServiceException(
              ErrorCode.QUEUE_NOT_FOUND,
              "queue %s does not exist; use \"default\", or create it with `signalbox queue set`"
                  .formatted(value));
      case QUEUE_USED ->
          new ServiceException(
              ErrorCode.QUEUE_IN_USE,
              "queue %s still has runs; wait for them or cancel them before you delete it"
                  .formatted(value));
      case JOB_FULL ->
          new ServiceException(
              ErrorCode.JOB_CONCURRENCY_LIMIT,
              ("job %s is at its concurrency limit and rejects further runs; submit again when a"
                      + " run has ended: signalbox list --name %s")
                  .formatted(value, rejected.detail()));
      default ->
          new ServiceException(
              ErrorCode.TOO_MANY_QUEUES,
              "the cluster has reached its limit of "
                  + rejected.detail()
                  + (rejected.reason() == Decision.Reason.TOO_MANY_QUEUES
                      ? " queues; delete some"
                      : " namespaces that are active or have a weight; reset some weights to 1"));
    };
  }

  public static ServiceException rejected(Decision.Rejected rejected) {
    String value = Quoting.quote(rejected.detail());
    return switch (rejected.reason()) {
      case UNKNOWN_RUN -> noSuchRun(rejected.detail());
      case UNKNOWN_TASK, TASK_BEGUN, RUN_QUEUED -> ofTask(rejected.reason(), value);
      case REQUEST_CONFLICT ->
          new ServiceException(
              ErrorCode.REQUEST_ID_CONFLICT,
              ("request id %s was used for a different submission in the last 24 h; use a new id,"
                      + " or send the same body")
                  .formatted(value));
      case UNKNOWN_QUEUE, QUEUE_USED, JOB_FULL, TOO_MANY_QUEUES, TOO_MANY_NAMESPACES ->
          ofLimit(rejected, value);
      case TOO_MANY_RUNS ->
          new ServiceException(
              ErrorCode.TOO_MANY_RUNS,
              "the limit of " + rejected.detail() + " live runs is reached; submit later");
      case TOO_MANY_REQUESTS ->
          new ServiceException(
              ErrorCode.TOO_MANY_REQUEST_IDS,
              "the limit of %s request ids in 24 h is reached; submit without an id, or retry later"
                  .formatted(rejected.detail()));
      case UNKNOWN_JOB -> noSuchJob(rejected.detail(), "");
      case JOB_CHANGED, TOO_MANY_JOBS, JOB_ORDER -> rejectedJobs(rejected);
      case UNKNOWN_BACKFILL -> noSuchBackfill(rejected.detail());
      case BACKFILL_ENDED, BACKFILL_OVERLAPS, TICK_LIVE, TOO_MANY_BACKFILLS ->
          rejectedBackfill(rejected);
      case UNKNOWN_VALUE, TOO_MANY_VALUES -> ofValue(SharedValue.Kind.SECRET, rejected);
      case CODED -> ServiceException.of(rejected.detail());
      case WRONG_ENGINE -> new ServiceException(ErrorCode.SPEC_INVALID, rejected.detail());
      case FEATURE_LEVEL -> notFinalized(rejected.detail());
      case AUTH_CHANGED, TOO_MANY_AUTH_RECORDS -> AuthErrors.rejected(rejected);
      case NO_VARIABLE -> ServiceException.of(ErrorCode.Status.NOT_FOUND, rejected.detail());
      // Only internal commands are rejected for these reasons.
      case UNKNOWN_WORKER, WORKER_FULL, QUEUE_FULL, TASK_NOT_READY, STALE_FENCE, ABANDONED ->
          internal(new IllegalStateException(rejected.toString()));
    };
  }

  public static ServiceException cutOff() {
    return new ServiceException(
        ErrorCode.SERVER_UNAVAILABLE,
        FrozenText.NO_LEADER + "; try another server, or see signalbox cluster status");
  }

  /** A change of the cluster that failed for a temporary cause. */
  public static ServiceException runAgain(String cause) {
    return new ServiceException(ErrorCode.CLUSTER_UNAVAILABLE, cause + "; run the command again");
  }

  private static ServiceException notFinalized(String detail) {
    return new ServiceException(
        ErrorCode.UPGRADE_REQUIRED,
        detail + ". Upgrade all servers and workers, then run: signalbox cluster upgrade finalize");
  }

  public static ServiceException ofValue(SharedValue.Kind kind, Decision.Rejected rejected) {
    String what = rejected.detail();
    boolean secret = kind == SharedValue.Kind.SECRET;
    String word = secret ? "secret" : "variable";
    return rejected.reason() == Decision.Reason.UNKNOWN_VALUE
        ? new ServiceException(
            secret ? ErrorCode.SECRET_NOT_FOUND : ErrorCode.VARIABLE_NOT_FOUND,
            "%s %s does not exist; to list the existing ones, use `signalbox %s list`"
                .formatted(word, Quoting.quote(what), word))
        : new ServiceException(
            secret ? ErrorCode.TOO_MANY_SECRETS : ErrorCode.TOO_MANY_VARIABLES,
            "the cluster has reached its limit of "
                + what
                + " secrets and variables (below feature level 5, also 64 MiB in total); delete some");
  }

  private static ServiceException rejectedJobs(Decision.Rejected rejected) {
    String what = rejected.detail();
    return switch (rejected.reason()) {
      case JOB_CHANGED ->
          new ServiceException(
              ErrorCode.JOB_CHANGED,
              "job %s was changed concurrently, so nothing was applied; review the change and try again"
                  .formatted(Quoting.quote(what)));
      case TOO_MANY_JOBS ->
          new ServiceException(
              ErrorCode.TOO_MANY_JOBS,
              "the cluster has reached its limit of " + what + " registered jobs; delete some");
      default ->
          new ServiceException(ErrorCode.JOB_INVALID_REFERENCE, what + "; nothing was changed");
    };
  }

  private static ServiceException rejectedBackfill(Decision.Rejected rejected) {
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
    return new ServiceException(ErrorCode.BACKFILL_CONFLICT, why);
  }

  public static ServiceException noLeader() {
    return new ServiceException(
        ErrorCode.SERVER_UNAVAILABLE,
        "the cluster has no leader, so it rejects changes; retry in a moment. If this"
            + " persists, it has lost quorum: `signalbox cluster status` shows which servers"
            + " are down");
  }

  public static ServiceException outcomeUnknown() {
    return new ServiceException(
        ErrorCode.OUTCOME_UNKNOWN,
        "the request may have succeeded or failed; check its effect, or retry a submission with"
            + " the same request id");
  }

  static ServiceException unavailable(LogException e) {
    String text = String.valueOf(e.getMessage());
    return switch (e.kind()) {
      case NOT_LEADER -> noLeader();
      case DISK_FULL -> new ServiceException(ErrorCode.DISK_FULL, ErrorCode.DISK_FULL.textOf(text));
      case OVERLOADED -> ErrorCode.isCoded(text) ? ServiceException.of(text) : tooMuchUnderWay();
      case OUTCOME_UNKNOWN -> outcomeUnknown();
      case CLOSED ->
          new ServiceException(
              ErrorCode.SERVER_UNAVAILABLE, "this server is stopping; retry in a moment");
    };
  }

  /** Converts any failure to an error that may be sent to the client. */
  public static ServiceException from(Throwable failure) {
    return switch (failure) {
      case CompletionException e when e.getCause() != null -> from(e.getCause());
      case ServiceException e -> e;
      case LogException e -> unavailable(e);

      default -> internal(failure);
    };
  }

  /** A bug or broken I/O: the log gets the details, and the client an id to find them. */
  private static ServiceException internal(Throwable failure) {
    String id = UUID.randomUUID().toString().substring(0, 8);
    LOG.error("event=internal_error id={}", id, failure);
    return new ServiceException(
        ErrorCode.INTERNAL, "internal server error; search the server's log for the id " + id);
  }
}
