package dev.signalbox.server.fetch;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.token.Token;
import dev.signalbox.core.token.TokenCodec;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.access.ServiceLimits;
import dev.signalbox.server.output.OutputSource;
import dev.signalbox.server.replica.ReadBarrier;
import dev.signalbox.server.replica.ReplicatedState;
import dev.signalbox.server.replica.Wakeups;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Fetches by token, waiting for news if asked to. Each waiting fetch holds a virtual thread. */
public final class Fetching {
  private static final Duration LONG_ROW_PATIENCE = Duration.ofSeconds(10);

  private final ReplicatedState replica;
  private final OutputSource output;
  private final TokenCodec tokens;
  private final ServiceLimits limits;
  private final Semaphore waiting;
  private final CpuPermits streams = CpuPermits.ofHalfTheCores();
  private final PageShare pages = PageShare.ofHeap();
  final LongRows longRows = LongRows.ofHeap();

  public Fetching(
      ReplicatedState replica, OutputSource output, TokenCodec tokens, ServiceLimits limits) {
    this.replica = replica;
    this.output = output;
    this.tokens = tokens;
    this.limits = limits;
    this.waiting = new Semaphore(limits.waitingMax());
  }

  /** Step by step, as the reader wants it. */
  public Reading read(String token, Presence client) {
    Reading.Places places = new Reading.Places(waiting, limits.waitingMax());
    return Reading.open(new Reading.Sources(replica, output, tokens, places), token, client);
  }

  public PageShare pages() {
    return pages;
  }

  /** Whether the server is stopping: nobody waits any more. */
  public boolean closing() {
    return replica.wakeups().closed();
  }

  /** See {@link ReadBarrier#cutOff}. */
  public boolean cutOff() {
    return replica.barrier().cutOff();
  }

  public FetchResponse fetch(FetchRequest request, Presence client, Sizing sizing)
      throws InterruptedException {
    return fetch(request, client, sizing, () -> PageRule.ALL, CpuPermits.AT_ONCE);
  }

  /** One of many pages that follow each other with no pause of the client's in between. */
  public FetchResponse stream(FetchRequest request, Presence client, Sizing sizing)
      throws InterruptedException {
    return fetch(request, client, sizing, () -> PageRule.ALL, streams);
  }

  /**
   * One page.
   *
   * @param rules gives one for each page that is filled
   * @param turn when a page is filled
   */
  public FetchResponse fetch(
      FetchRequest request,
      Presence client,
      Sizing sizing,
      Supplier<PageRule> rules,
      CpuPermits turn)
      throws InterruptedException {
    Token token = tokens.decode(request.getToken()).orElseThrow(Refusals::badToken);
    long deadline = System.nanoTime() + waitFor(request).toNanos();
    int pageBytes = pageBytes(request);
    boolean packed = request.getPackedRows();
    Filling filling =
        new Filling(
            longRow ->
                new FetchPage.Room(
                    pageBytes, sizing, packed, rules.get(), request.getRepeatHeads(), longRow),
            turn,
            client,
            Math.max(deadline, System.nanoTime() + LONG_ROW_PATIENCE.toNanos()));
    FetchResponse response = once(token, filling);
    if (settled(response) || deadline <= System.nanoTime()) {
      return response;
    }
    if (!waiting.tryAcquire()) {
      throw Refusals.tooManyWaiting(limits.waitingMax());
    }
    // Listen first, look again, then wait: what comes in between ends the wait.
    try (Wakeups.Waiter waiter = replica.wakeups().listen(token.run())) {
      client.waitsAt(waiter);
      while (true) {
        response = once(token, filling);
        long leftNs = deadline - System.nanoTime();
        if (settled(response) || leftNs <= 0 || closing() || client.left()) {
          return response;
        }
        waiter.await(patience(token, leftNs));
      }
    } finally {
      waiting.release();
    }
  }

  /** No longer than the fetch lease allows: who waits is there, and the lease is to know it. */
  private Duration patience(Token token, long leftNs) {
    Duration left = Duration.ofNanos(leftNs);
    long leaseMs = replica.live(token.run()).map(r -> r.submission().fetchTimeoutMs()).orElse(0L);
    Duration renewal = Duration.ofMillis(Math.max(20, leaseMs / 4));
    return leaseMs > 0 && renewal.compareTo(left) < 0 ? renewal : left;
  }

  private static boolean settled(FetchResponse response) {
    return response.getEnd() || response.getResponsesCount() > 0;
  }

  /**
   * How the pages of one call are filled.
   *
   * @param room given how long a row may be that is longer than a frame
   * @param longRowDeadlineNs until when such a row waits for its turn; without one the page is
   *     empty, and the client asks again
   */
  private record Filling(
      IntFunction<FetchPage.Room> room, CpuPermits turn, Presence client, long longRowDeadlineNs) {}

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
      // It is still being written.
      how.client().served();
    }
    return whole;
  }

  private FetchPage.Filled fill(Run run, Token token, FetchPage.Room room) {
    return FetchPage.fill(run, token.cursor(), output, room, token.holdsDelivered());
  }

  private FetchResponse once(Token token, Filling how) throws InterruptedException {
    Optional<Run> found = RunLookup.find(replica, token);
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
        .setJobStatus(status(run, page))
        .addAllResponses(page.responses())
        .setToken(tokens.encode(token.at(page.cursor())))
        .setEnd(page.end())
        .build();
  }

  /** As the reader sees it: a run has not ended before everything has been handed out. */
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
      throw Refusals.badRequest("wait must be a duration of 0 s or more");
    }
    Duration asked =
        Duration.ofSeconds(
            Math.min(request.getWait().getSeconds(), limits.waitMax().toSeconds()),
            request.getWait().getNanos());
    return asked.compareTo(limits.waitMax()) > 0 ? limits.waitMax() : asked;
  }

  private int pageBytes(FetchRequest request) {
    if (request.getPageBytes() < 0) {
      throw Refusals.badRequest("page_bytes " + request.getPageBytes() + " is negative");
    }
    int bytesMax = pages.bytesMax(limits.pageBytesMax());
    return request.getPageBytes() == 0 ? bytesMax : Math.min(request.getPageBytes(), bytesMax);
  }
}
