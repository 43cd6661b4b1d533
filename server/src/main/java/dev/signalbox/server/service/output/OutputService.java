package dev.signalbox.server.service.output;

import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.v1.ExportChunk;
import dev.signalbox.api.v1.ExportRowsRequest;
import dev.signalbox.api.v1.ListResultsRequest;
import dev.signalbox.api.v1.ListResultsResponse;
import dev.signalbox.api.v1.ListResultsResponse.Result;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.OutputServiceGrpc;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.ReadRowsRequest;
import dev.signalbox.api.v1.RowWindow;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.store.output.LineSearch;
import dev.signalbox.server.store.output.OutputSource;
import dev.signalbox.server.store.output.Positions;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;

/** Serves line ranges of an attempt's log, and its SQL results. */
final class OutputService {
  private static final int LINES_MAX = 5_000;
  private static final int WAIT_SECONDS_MAX = 60;
  private static final int DEFAULT_ROWS = 100;
  private static final int ROWS_MAX = 10_000;

  private final RunFinder runs;

  private final OutputSource output;
  private final Fetching fetching;

  OutputService(RunFinder runs, OutputSource output, Fetching fetching) {
    this.runs = runs;

    this.output = output;
    this.fetching = fetching;
  }

  void register(OperationTable table) {
    table.nonBlocking(
        OutputServiceGrpc.getReadLogMethod(),
        (call, request) -> call.offload(() -> readLog(call, request)));
    table.blocking(OutputServiceGrpc.getListResultsMethod(), this::listResults);
    table.nonBlocking(
        OutputServiceGrpc.getReadRowsMethod(),
        (call, request) -> call.offload(() -> readRows(call, request)));
    table.streaming(OutputServiceGrpc.getExportRowsMethod(), this::exportRows);
  }

  /** The attempt that a request names. Its number is 0 if the task has none. */
  private record Target(Run run, int task, int number) {
    static Target of(Run run, String task, int attempt) {
      int[] own =
          IntStream.range(0, task.isEmpty() ? run.tasks().size() : 0)
              .filter(each -> Reuse.resultOf(run, each).isEmpty())
              .limit(2)
              .toArray();
      if (task.isEmpty() && own.length != 1) {
        throw ApiErrors.badRequest("run " + run.id() + " has several tasks; name one in task");
      }
      int index = task.isEmpty() ? own[0] : LogReading.taskIndex(run, task);
      int count = run.task(index).attempts().size();
      checkRange("attempt", attempt, Integer.MAX_VALUE);
      if (attempt > count && count > 0) {
        throw new ServiceException(
            ErrorCode.TASK_NOT_FOUND,
            "task %s of run %s has no attempt %d; its latest attempt is %d"
                .formatted(Quoting.quote(run.taskSpec(index).name()), run.id(), attempt, count));
      }
      return new Target(run, index, attempt == 0 ? count : Math.min(attempt, count));
    }

    Attempt attempt() {
      return run.task(task).attempts().get(number - 1);
    }

    boolean ended() {
      return number == 0 ? run.task(task).state().terminal() : attempt().state().terminal();
    }
  }

  private Target target(Caller caller, String run, String task, int attempt) {
    return Target.of(runs.found(caller, Role.VIEWER, run), task, attempt);
  }

  /** The run is read before the output, so an attempt shown as ended has complete output. */
  private QueryOutputRequest.Builder query(Target target) {
    Attempt attempt = target.attempt();
    return QueryOutputRequest.newBuilder()
        .setRun(target.run().id().value())
        .setTask(target.task())
        .setAttempt(target.number())
        .setWorker(attempt.worker().value())
        .setEnded(target.ended())
        .setLost(attempt.state() == AttemptState.LOST)
        .setSilent(attempt.silent())
        .setNoticeIfEmpty(
            new MissingOutput(output).notice(target.run(), target.task(), target.number()));
  }

  /** Redirects a request for a child task to its parent, whose log contains the child's. */
  private static ReadLogRequest ofParent(Run run, ReadLogRequest request) {
    return ChildTasks.find(run, request.getTask())
        .map(
            found ->
                request.toBuilder()
                    .setTask(run.taskSpec(found.task()).name())
                    .setAttempt(
                        request.getAttempt() == 0 ? found.child().attempt() : request.getAttempt())
                    .setLinePrefix(found.child().logPrefix())
                    .build())
        .orElse(request);
  }

  private LogWindow readLog(CallContext call, ReadLogRequest asked)
      throws IOException, InterruptedException {
    Run run = runs.found(call.caller(), Role.VIEWER, asked.getRun());
    ReadLogRequest request = ofParent(run, asked);
    Target target = Target.of(run, request.getTask(), request.getAttempt());
    check(request);
    if (request.getWaitSeconds() == 0 || request.getFrom().isEmpty()) {
      return window(target, request);
    }
    long deadlineNs = System.nanoTime() + Duration.ofSeconds(request.getWaitSeconds()).toNanos();
    ReadLogRequest rest = request;
    try (RunWatch watch = new RunWatch(runs.replica(), target.run().id(), call.client(), null)) {
      LogWindow window;
      do {
        target = refreshed(target, request);
        window = window(target, rest);
        // Advance the position, so that a search does not rescan the same lines.
        rest = request.toBuilder().setFrom(window.getNext()).build();
      } while (!hasNews(window, request) && watch.awaitUntil(deadlineNs));
      return window;
    }
  }

  private Target refreshed(Target target, ReadLogRequest request) {

    int attempt = target.number() > 0 ? target.number() : request.getAttempt();
    return target.ended()
        ? target
        : Target.of(runs.refresh(target.run()), request.getTask(), attempt);
  }

  /** Whether the log has new content. {@code Positions.detail} is a hash of unfinished lines. */
  private static boolean hasNews(LogWindow window, ReadLogRequest request) {
    return window.getLinesCount() > 0
        || window.getComplete()
        || !window.getAtEnd()
        || Positions.detail(window.getNext()) != Positions.detail(request.getFrom());
  }

  private LogWindow window(Target target, ReadLogRequest request) throws IOException {
    LogWindow.Builder window =
        target.number() == 0
            ? LogWindow.newBuilder().setNext(Positions.START).setAtEnd(true)
            : output
                .queries()
                // Clear the run field: it may be a client's token, which other servers do not need.
                .query(
                    query(target)
                        .setLog(
                            request.toBuilder()
                                .clearRun()
                                .setWithoutReports(ReportLines.areIn(target.run(), target.task())))
                        .build())
                .getLog()
                .toBuilder();
    return window.setAttempt(target.number()).setComplete(target.ended()).build();
  }

  private static void check(ReadLogRequest request) {
    checkRange("limit", request.getLimit(), LINES_MAX);
    checkRange("wait_seconds", request.getWaitSeconds(), WAIT_SECONDS_MAX);
    checkPosition("from", request.getFrom());
    checkPosition("before", request.getBefore());
    if (!request.getFrom().isEmpty() && !request.getBefore().isEmpty()) {
      throw ApiErrors.badRequest("from and before are both set; set at most one of them");
    }
    try {
      var _ = new LineSearch(request);
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest(String.valueOf(e.getMessage()));
    }
  }

  private static void checkRange(String field, int value, int max) {
    if (value < 0 || value > max) {
      throw ApiErrors.badRequest("%s is %d; it must be from 0 to %d".formatted(field, value, max));
    }
  }

  private static void checkPosition(String field, String value) {
    if (!value.isEmpty() && !Positions.isValid(value)) {
      throw ApiErrors.badRequest(
          field + " is " + Quoting.quote(value) + "; pass a value from an earlier response");
    }
  }

  private ListResultsResponse listResults(Caller caller, ListResultsRequest request)
      throws IOException {
    Target target = target(caller, request.getRun(), request.getTask(), request.getAttempt());
    checkPosition("page_token", request.getPageToken());
    return StatementTitles.add(
        results(target, request.getPageToken()), target.run().taskSpec(target.task()));
  }

  private ListResultsResponse results(Target target, String pageToken) throws IOException {
    var from = ListResultsRequest.newBuilder().setPageToken(pageToken);
    ListResultsResponse page =
        target.number() == 0
            ? ListResultsResponse.getDefaultInstance()
            : output.queries().query(query(target).setResults(from).build()).getResults();
    if (page.getResultsCount() == 0 && !page.getWarning().isEmpty()) {
      boolean away = ErrorCode.OUTPUT_UNAVAILABLE.isCodeOf(page.getWarning());
      throw ServiceException.of(
          away ? ErrorCode.Status.UNAVAILABLE : ErrorCode.Status.NOT_FOUND, page.getWarning());
    }
    return page.toBuilder().setAttempt(target.number()).setComplete(target.ended()).build();
  }

  /** The id encodes a file offset. Looking it up stops clients from parsing arbitrary bytes. */
  private Result result(Target target, String id) throws IOException {
    if (id.isEmpty()) {
      throw ApiErrors.badRequest("result is empty; pass an id from the attempt's list of results");
    }
    checkPosition("result", id);
    return results(target, id).getResultsList().stream()
        .filter(result -> result.getId().equals(id))
        .findFirst()
        .orElseThrow(() -> noSuchResult(target, id));
  }

  private static ServiceException noSuchResult(Target target, String id) {
    return new ServiceException(
        ErrorCode.RESULT_NOT_FOUND,
        "attempt %d has no result %s; pass an id from the attempt's list of results"
            .formatted(target.number(), Quoting.quote(id)));
  }

  private ResultRows rows(Target target, String result, Presence client) throws IOException {
    ResultRows rows = new ResultRows(output.queries(), query(target).build(), client, fetching);
    if (!rows.seekResult(Positions.offset(result))) {
      throw noSuchResult(target, result);
    }
    return rows;
  }

  private RowWindow readRows(CallContext call, ReadRowsRequest request)
      throws IOException, InterruptedException {
    Target target =
        target(call.caller(), request.getRun(), request.getTask(), request.getAttempt());
    String token = request.getPageToken();
    checkRange("page_size", request.getPageSize(), ROWS_MAX);
    checkPosition("page_token", token);
    ResultRows rows = rows(target, result(target, request.getResult()).getId(), call.client());
    if (!token.isEmpty()) {
      if (Positions.offset(token) <= Positions.offset(request.getResult())) {
        throw ApiErrors.badRequest("page_token belongs to another result");
      }
      rows.seek(Positions.offset(token));
    }
    int size = request.getPageSize();
    return rows.page(Positions.detail(token), size == 0 ? DEFAULT_ROWS : size);
  }

  private void exportRows(
      CallContext call, ExportRowsRequest request, Handler.Sink<ExportChunk> out)
      throws IOException, InterruptedException {
    Target target =
        target(call.caller(), request.getRun(), request.getTask(), request.getAttempt());
    Result result = result(target, request.getResult());
    if (!result.hasEnd() || !result.getEnd().getError().isEmpty()) {
      String state =
          result.hasEnd() ? "failed" : target.ended() ? "did not finish" : "is still running";
      throw new ServiceException(
          ErrorCode.RESULT_INCOMPLETE,
          "statement %d %s, so its result is incomplete and cannot be exported"
              .formatted(result.getStatement(), state));
    }
    ResultRows rows = rows(target, result.getId(), call.client());
    String task = target.run().taskSpec(target.task()).name();
    String name = "%s-%s-%d.csv".formatted(target.run().id(), task, result.getStatement());
    try {
      if (out.put(ExportChunk.newBuilder().setFileName(name).build())) {
        new CsvExport(out).write(result, rows);
      }
    } finally {
      // Releases the memory that was reserved for a long row.
      call.client().served();
    }
  }
}
