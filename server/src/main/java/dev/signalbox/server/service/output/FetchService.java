package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.InputResponse;
import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.cluster.TaskInput;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.common.ExecutionObserver;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunReference;
import dev.signalbox.server.service.job.SubmissionRules;
import dev.signalbox.server.store.output.OutputSource;
import java.util.List;
import java.util.Optional;

/** Streams a run's status changes, logs and rows to clients, and forwards client input. */
public final class FetchService {
  /** A page exceeds this size only if it contains an oversized row. */
  private static final int LARGE_PAGE_BYTES = 2 * 1024 * 1024;

  private final ReplicatedState replica;
  private final TokenCodec tokens;
  private final RunFinder runs;
  private final OutputSource output;
  private final Fetching fetching;
  private final RowPages rowPages;
  private final Inputs inputs;
  private volatile ExecutionObserver observer = ExecutionObserver.NONE;

  public FetchService(RunFinder runs, OutputSource output, TaskInput input, SubmissionRules rules) {
    this.replica = runs.replica();
    this.tokens = runs.tokens();
    this.runs = runs;
    this.output = output;
    this.fetching = new Fetching(runs, output, rules.limits());
    this.rowPages = new RowPages(fetching, runs, output, rules.dataSources());
    this.inputs = new Inputs(replica, input);
  }

  public void observe(ExecutionObserver executions) {
    observer = executions;
  }

  public OutputSource output() {
    return output;
  }

  public void register(OperationTable table) {
    table.nonBlocking(
        SignalboxGrpc.getFetchMethod(),
        (call, request) ->
            call.offload(() -> fetch(call.caller(), request, call.client(), call.sizing())));
    table.nonBlocking(
        SignalboxGrpc.getInputMethod(),
        (call, request) -> call.offload(() -> input(call.caller(), request, call.client())));
    table.streaming(SignalboxGrpc.getWatchMethod(), this::watch);
    table.streaming(SignalboxGrpc.getLogsMethod(), this::streamLogs);
    new OutputService(runs, output, fetching).register(table);
  }

  private void watch(CallContext call, FetchRequest request, Handler.Sink<FetchResponse> out)
      throws InterruptedException {
    try (Following following = follow(call.caller(), request, call.sizing())) {
      boolean more = true;
      while (more && !call.client().left()) {
        FetchResponse page = following.next(call.client());
        boolean news = page.getEnd() || page.getResponsesCount() > 0;
        more = (!news || out.put(page)) && !page.getEnd();
        if (page.getSerializedSize() > LARGE_PAGE_BYTES) {
          // Wait until this large page is sent, so that two are not in memory at once.
          out.awaitReady();
        }
      }
    }
  }

  private void streamLogs(CallContext call, LogsRequest request, Handler.Sink<LogChunk> out)
      throws InterruptedException {
    LogReading reading = logs(call.caller(), request);
    Optional<List<LogChunk>> chunks = reading.next(call.client());
    while (chunks.isPresent() && !call.client().left()) {
      boolean heartbeat =
          chunks.get().isEmpty() && request.getFollow() && request.getHeartbeatSeconds() > 0;
      for (LogChunk chunk : heartbeat ? List.of(LogChunk.getDefaultInstance()) : chunks.get()) {
        if (!out.put(chunk)) {
          return;
        }
      }
      chunks = reading.next(call.client());
    }
  }

  /** The page memory budget. Each call registers with it until its last page is sent. */
  public PageShare pages() {
    return fetching.pages();
  }

  /** Returns the page after the token. Reads a disk, and waits as long as the request allows. */
  public FetchResponse fetch(Caller caller, FetchRequest request, Presence client, Sizing sizing)
      throws InterruptedException {
    FetchRequest started = started(caller, request);
    return rowPages.encode(started, fetching.fetch(RowPages.source(started), client, sizing));
  }

  /** Fetches the rows of at most one result, with its column header. */
  public RowPage fetchRows(Caller caller, FetchRequest request, Presence client)
      throws InterruptedException {
    return rowPages.fetch(started(caller, request), client);
  }

  /** Checks the token, or replaces a run id or job name with a token for the run's start. */
  private FetchRequest started(Caller caller, FetchRequest request) {
    if (request.getToken().isEmpty() || TokenCodec.looksLikeToken(request.getToken())) {
      runs.checkToken(caller, request.getToken());
      return request;
    }
    Run run = runs.found(caller, Role.VIEWER, request.getToken());
    return request.toBuilder().setToken(tokens.encode(runs.start(run))).build();
  }

  /** Opens a blocking reader at the token's position. The caller must close it. */
  public Reading read(Caller caller, String token, Presence client) {
    runs.checkToken(caller, token);
    return fetching.read(token, client);
  }

  /** Records that a client is still attached to the run, although it is not fetching now. */
  public void present(Caller caller, RunId run) {
    replica.fetched(run);
  }

  /** Returns a blocking reader of all pages from the token to the end of the run. */
  public Following follow(Caller caller, FetchRequest request, Sizing sizing) {
    return new Following(fetching, rowPages, started(caller, request), sizing);
  }

  /** Returns a resuming client's token, or else a token for the run's start. May block. */
  public String tokenOf(Caller caller, GetRequest request, Optional<String> last) {
    RunReference reference = runs.reference(caller, request.getRun());
    if (last.isPresent()) {
      Token token = tokens.decode(last.get()).orElseThrow(ApiErrors::badToken);
      if (!token.run().equals(reference.run())) {
        throw ApiErrors.otherRun(reference.run());
      }
      return last.get();
    }
    Run run =
        runs.find(caller, reference)
            .orElseThrow(() -> RunFinder.noSuchRun(caller, reference.run()));
    return tokens.encode(runs.start(run));
  }

  /** Returns a reader of the run's log bytes. Both this call and the reader may block. */
  public LogReading logs(Caller caller, LogsRequest request) {
    Run run = runs.found(caller, Role.VIEWER, request.getRun());
    return LogReading.of(run, request, runs, output, fetching.pages());
  }

  /** Sends a chunk to the run's task. May read a disk, or wait seconds for buffer space. */
  public InputResponse input(Caller caller, InputRequest request, Presence client)
      throws InterruptedException {
    Run run = runs.found(caller, Role.RUNNER, request.getRun());
    String owner = run.submission().origin().startedBy();
    if (run.taskSpec(0).input() && !owner.isEmpty() && !owner.equals(Roles.author(caller, ""))) {
      // Only an admin may type into another user's SQL session, which may use their password.
      Roles.require(caller, Role.ADMIN, run.spec().name(), run.id() + " was started by " + owner);
    }
    observer.input(caller, run, request);
    return inputs.send(run, request, client);
  }
}
