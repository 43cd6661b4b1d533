package dev.signalbox.server.service.output;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.service.common.RunMessages;
import dev.signalbox.server.service.common.RunWarnings;
import dev.signalbox.server.store.output.OutputSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Fetches pages by token. Each fetch that waits for changes holds a virtual thread. */
public final class Fetching {
  private static final Duration LONG_ROW_TIMEOUT = Duration.ofSeconds(10);

  private final RunFinder runs;
  private final ReplicatedState replica;
  private final OutputSource output;
  private final TokenCodec tokens;
  private final ServiceLimits limits;
  private final RunWatch.Limit waiting;
  private final CpuPermits streams = CpuPermits.ofHalfTheCores();
  private final PageShare pages = PageShare.ofHeap();
  final LongRows longRows = LongRows.ofHeap();

  public Fetching(RunFinder runs, OutputSource output, ServiceLimits limits) {
    this.runs = runs;
    this.replica = runs.replica();
    this.output = output;
    this.tokens = runs.tokens();
    this.limits = limits;
    this.waiting = new RunWatch.Limit(limits.waitingMax());
  }

  public Reading read(String text, Presence client) {
    Token token = tokens.decode(text).orElseThrow(ApiErrors::badToken);
    return new Reading(runs, output, token, new RunWatch(replica, token.run(), client, waiting));
  }

  public PageShare pages() {
    return pages;
  }

  /** Whether the server is stopping. */
  public boolean closing() {
    return replica.wakeups().closed();
  }

  /** Whether this server has had no leader for longer than an election takes. */
  public boolean cutOff() {
    return replica.barrier().cutOff();
  }

  public FetchResponse fetch(FetchRequest request, Presence client, Sizing sizing)
      throws InterruptedException {
    return fetch(request, client, sizing, () -> PageRule.ALL, CpuPermits.AT_ONCE);
  }

  /** One page of a stream. Streams share half of the cores, because their clients never pause. */
  public FetchResponse stream(FetchRequest request, Presence client, Sizing sizing)
      throws InterruptedException {
    return fetch(request, client, sizing, () -> PageRule.ALL, streams);
  }

  /** Fetches one page. Each try to fill it takes a new rule and a CPU permit. */
  public FetchResponse fetch(
      FetchRequest request,
      Presence client,
      Sizing sizing,
      Supplier<PageRule> rules,
      CpuPermits turn)
      throws InterruptedException {
    Token token = tokens.decode(request.getToken()).orElseThrow(ApiErrors::badToken);
    long deadline = System.nanoTime() + waitFor(request).toNanos();
    int pageBytes = pageBytes(request);
    RowForm rowForm = RowForm.of(request);
    Filling filling =
        new Filling(
            longRow ->
                new FetchPage.PageOptions(
                    pageBytes, sizing, rowForm, rules.get(), request.getRepeatHeads(), longRow),
            turn,
            client,
            Math.max(deadline, System.nanoTime() + LONG_ROW_TIMEOUT.toNanos()));
    try (RunWatch watch = new RunWatch(replica, token.run(), client, waiting)) {
      FetchResponse response;
      do {
        response = once(token, filling);
        // An empty page may have passed hidden lines, which the next try must not read again.
        token = tokens.decode(response.getToken()).orElseThrow();
      } while (!response.getEnd()
          && response.getResponsesCount() == 0
          && watch.awaitUntil(deadline));
      return response;
    }
  }

  /**
   * How the pages of one call are filled.
   *
   * @param room returns the page's limits, given the size allowed for an oversized row
   * @param longRowDeadlineNs until when such a row waits for memory; after that the page is empty,
   *     and the client asks again
   */
  private record Filling(
      IntFunction<FetchPage.PageOptions> room,
      CpuPermits turn,
      Presence client,
      long longRowDeadlineNs) {}

  private FetchPage.Filled fill(Run run, Token token, Filling how) throws InterruptedException {
    FetchPage.Filled page = how.turn().take(() -> fill(run, token, how.room().apply(0)));
    int longRow = page.longRowBytes();
    if (longRow == 0
        || !page.responses().isEmpty()
        || !longRows.take(longRow, how.client(), how.longRowDeadlineNs())) {
      return page;
    }
    FetchPage.Filled whole = how.turn().take(() -> fill(run, token, how.room().apply(longRow)));
    if (whole.responses().isEmpty()) {
      // The task has not finished writing the oversized row, so release the memory reserved for it.
      how.client().served();
    }
    return whole;
  }

  private FetchPage.Filled fill(Run run, Token token, FetchPage.PageOptions room) {
    return FetchPage.fill(run, token.cursor(), output, room, token.holdsDelivered());
  }

  private FetchResponse once(Token token, Filling how) throws InterruptedException {
    Optional<Run> found = runs.find(token);
    if (found.isEmpty()) {
      return FetchResponse.newBuilder()
          .setJobStatus(RunMessages.gone())
          .setToken(tokens.encode(token))
          .setEnd(true)
          .build();
    }
    Run run = found.get();
    if (!run.state().terminal()) {
      replica.fetched(run.id());
    }
    FetchPage.Filled page = fill(run, token, how);
    return FetchResponse.newBuilder()
        .setJobStatus(page.end() ? withWarnings(status(run, page), run) : status(run, page))
        .addAllResponses(page.responses())
        .setToken(tokens.encode(token.at(page.cursor())))
        .setEnd(page.end())
        .build();
  }

  /** For the reader, a run has not ended until all of its output has been delivered. */
  private static JobStatus status(Run run, FetchPage.Filled page) {
    return run.state().terminal() && !page.end()
        ? RunMessages.status(JobStatus.Code.RUNNING, "")
        : RunMessages.status(run);
  }

  private Duration waitFor(FetchRequest request) {
    if (!request.hasWait()) {
      return Duration.ZERO;
    }
    if (!Durations.isValid(request.getWait()) || Durations.isNegative(request.getWait())) {
      throw ApiErrors.badRequest("wait must be a duration of 0 s or more");
    }
    Duration asked =
        Duration.ofSeconds(
            Math.min(request.getWait().getSeconds(), limits.waitMax().toSeconds()),
            request.getWait().getNanos());
    return asked.compareTo(limits.waitMax()) > 0 ? limits.waitMax() : asked;
  }

  private int pageBytes(FetchRequest request) {
    if (request.getPageBytes() < 0) {
      throw ApiErrors.badRequest("page_bytes " + request.getPageBytes() + " is negative");
    }
    int bytesMax = pages.bytesMax(limits.pageBytesMax());
    return request.getPageBytes() == 0 ? bytesMax : Math.min(request.getPageBytes(), bytesMax);
  }

  /** Uses the status message, which clients of every release show when a run ends. */
  private JobStatus withWarnings(JobStatus status, Run run) {
    // The submission's response has had the warnings about the whole run.
    List<String> warnings =
        Stream.concat(
                RunWarnings.derived(run, replica.levels()).stream(),
                RunMetadata.warnings(run).stream().filter(each -> !each.task().isEmpty()))
            .map(Warning::describe)
            .toList();
    String before = status.getMessage().isEmpty() ? "" : status.getMessage() + "; ";
    return warnings.isEmpty()
        ? status
        : status.toBuilder().setMessage(before + "warning: " + String.join("; ", warnings)).build();
  }
}
