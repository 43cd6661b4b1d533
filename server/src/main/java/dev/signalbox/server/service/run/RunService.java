package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.approval.Approvals;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Holds;
import dev.signalbox.core.dataset.trigger.RunStarts;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.TimeRange;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.common.LaterRuns;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.common.RunReference;
import dev.signalbox.server.service.common.RunWarnings;
import dev.signalbox.server.service.job.SubmissionRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Reads runs, live or from history. Methods may block unless they say otherwise. */
public record RunService(
    RunFinder runs, SubmissionRules rules, ListedRuns listed, LaterRuns later) {
  public RunService(RunFinder runs, SubmissionRules rules) {
    this(
        runs,
        rules,
        new ListedRuns(runs.history()),
        new LaterRuns(runs.history(), () -> runs.replica().state()));
  }

  public void register(OperationTable table) {
    table.nonBlocking(SignalboxGrpc.getStatusMethod(), fromMemory(this::statusNow, this::status));
    table.nonBlocking(SignalboxGrpc.getGetMethod(), fromMemory(this::getNow, this::get));
    var explanations = new Explanations(runs, rules.suspensions(), table.reads());
    table.nonBlocking(
        SignalboxGrpc.getWhyMethod(),
        (call, request) ->
            call.offload(() -> explanations.why(call.caller(), call.client(), request)));
    table.nonBlocking(
        SignalboxGrpc.getListMethod(),
        (call, request) -> call.offload(() -> list(call.caller(), request, call.sizing())));
    new StatisticsService(runs.history()).register(table);
  }

  /** Responds on the event loop if the run is in memory. */
  private static <B> Handler.Unary<GetRequest, B> fromMemory(
      BiFunction<Caller, GetRequest, Optional<B>> now, BiFunction<Caller, GetRequest, B> later) {
    return (call, request) -> {
      Optional<B> found = now.apply(call.caller(), request);
      return found.isPresent()
          ? CompletableFuture.completedFuture(found.get())
          : call.offload(() -> later.apply(call.caller(), request));
    };
  }

  /** The status of a live run, from memory: never blocks. Empty if the run is not live. */
  public Optional<JobStatus> statusNow(Caller caller, GetRequest request) {
    return !RunReference.isJob(request.getRun())
        ? runs.live(caller, runs.reference(caller, request.getRun())).map(RunMessages::status)
        : Optional.empty();
  }

  public JobStatus status(Caller caller, GetRequest request) {
    RunReference reference = runs.reference(caller, request.getRun());
    Optional<Run> run = runs.find(caller, reference);
    if (run.isEmpty() && !Roles.seesAll(caller)) {
      throw RunFinder.noSuchRun(caller, reference.run());
    }
    if (run.isEmpty() && !reference.byToken()) {
      throw ApiErrors.noSuchRun(request.getRun());
    }
    return run.map(RunMessages::status).orElseGet(RunMessages::gone);
  }

  /** A live run, from memory: never blocks. Empty if the run is not live, or is large. */
  public Optional<dev.signalbox.api.v1.Run> getNow(Caller caller, GetRequest request) {
    return !RunReference.isJob(request.getRun())
        ? runs.live(caller, runs.reference(caller, request.getRun()))
            .filter(RunMessages::isSmall)
            .map(run -> withOutlook(RunMessages.full(run), run))
            .filter(message -> !LargeValues.areOmitted(message))
        : Optional.empty();
  }

  public dev.signalbox.api.v1.Run get(Caller caller, GetRequest request) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    return withOutlook(LargeValues.addTo(RunMessages.full(run), run, rules.blobs()), run);
  }

  /**
   * Adds the number of notes, and what has happened since the run failed: later runs, and a newer
   * version of its job. It never blocks for a live run.
   */
  dev.signalbox.api.v1.Run withOutlook(dev.signalbox.api.v1.Run plain, Run run) {
    List<Warning> warnings = new ArrayList<>(RunWarnings.derived(run, runs.replica().levels()));
    if (!RunMetadata.of(run).inputs().versions().isEmpty()
        && IntStream.range(0, run.tasks().size()).anyMatch(task -> Approvals.isOpen(run, task))) {
      runs.replica()
          .read(state -> RunStarts.changes(state, run))
          .map(WarningCode.DATASET_CHANGED::of)
          .ifPresent(warnings::add);
    }
    var message =
        withNoteCount(
            warnings.isEmpty() ? plain : RunWarnings.addTo(plain.toBuilder(), warnings).build(),
            run.id());
    boolean failed = run.state() == RunState.FAILED || run.state() == RunState.CANCELLED;
    if (!failed
        && run.submission().origin().hasWholeJob()
        && !(run.state().terminal() && run.spec().tasks().hasTeardowns())) {
      return message;
    }
    int newer = Retries.newerVersion(run.submission(), runs.replica().jobs());
    return later.repairs().addTo(message, Work.of(run)).toBuilder()
        .setNewerVersion(failed ? newer : 0)
        .addAllChangedJobs(
            failed || !run.submission().origin().hasWholeJob()
                ? Retries.changedJobs(run, runs.replica().jobs())
                : List.of())
        .build();
  }

  private dev.signalbox.api.v1.Run withNoteCount(dev.signalbox.api.v1.Run message, RunId run) {
    int notes = runs.replica().state().notes().of(run).size();
    return notes == 0 ? message : message.toBuilder().setNoteCount(notes).build();
  }

  /** The run's message; empty if the run does not match the error filter. */
  private static Optional<dev.signalbox.api.v1.Run> withError(ListedRuns.Listed run, String error) {
    return error.isEmpty()
        ? Optional.of(run.message())
        : run.errors()
            .find(error)
            .map(found -> run.message().toBuilder().setMatchedError(found).build());
  }

  public ListResponse list(Caller caller, ListRequest request, Sizing sizing) {
    RunFilter filter = ListQueries.filter(caller, request);
    long beforeId = ListQueries.before(request.getPageToken());
    int pageSize = ListQueries.pageSize(request.getPageSize(), ListQueries.PAGE_DEFAULT);
    String error = request.getError().toLowerCase(Locale.ROOT);
    int expected =
        error.isEmpty() && request.getWarning().isEmpty() ? pageSize : ListQueries.PAGE_MAX;
    MatchingRuns matching = new MatchingRuns(listed, filter, beforeId, expected);
    ListResponse.Builder response = ListResponse.newBuilder();
    LaterRuns.Repairs repairs = later.repairs();
    int bytes = 0;
    while (response.getRunsCount() < pageSize) {
      Optional<dev.signalbox.api.v1.Run> found =
          matching.next(
              run ->
                  withError(run, error)
                      .filter(message -> RunWarnings.matches(message, request.getWarning()))
                      .map(message -> repairs.addTo(message, run.work()))
                      .map(message -> withNoteCount(message, new RunId(run.row().id())))
                      .filter(message -> message.getUnresolved() || !request.getUnresolved()));
      if (found.isEmpty()) {
        break;
      }
      dev.signalbox.api.v1.Run brief = found.get();
      bytes += sizing.bytes(brief);
      if (bytes > rules.limits().pageBytesMax() && response.getRunsCount() > 0) {
        return response
            .setNextPageToken(response.getRuns(response.getRunsCount() - 1).getId())
            .build();
      }
      response.addRuns(brief);
    }
    if (request.getUnresolved() && matching.pageToken().isEmpty()) {
      expiredFailure(filter).ifPresent(response::setRetentionWarning);
    }
    return response.setNextPageToken(matching.pageToken()).build();
  }

  /** Retention deletes the oldest runs first, so only the oldest failure is looked up. */
  private Optional<String> expiredFailure(RunFilter filter) {
    NameFilter names = filter.names();
    Holds holds = runs.replica().read(state -> state.datasets().frozen()).holds();
    return (names.exact().isEmpty()
            ? holds.oldestFailures()
            : holds.failuresOf(names.exact()).limit(1))
        .filter(hold -> names.matches(hold.job()) && filter.ended().contains(hold.failedMs()))
        .filter(_ -> filter.created().equals(TimeRange.ALL))
        .min(Comparator.comparingLong(Hold::run))
        .filter(hold -> runs.history().find(new RunId(hold.run())).isEmpty())
        .map(
            hold ->
                "retention has deleted older runs that are still unresolved, such as r%d; see: signalbox repair --dry-run %s"
                    .formatted(hold.run(), hold.job()));
  }
}
