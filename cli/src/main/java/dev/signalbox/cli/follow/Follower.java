package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.SignalboxGrpc.SignalboxBlockingStub;
import dev.signalbox.cli.connect.Link;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.text.Times;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Fetches pages until the run ends. The token advances only after its page was shown, so a failure
 * never repeats or skips output.
 */
public final class Follower {
  private static final Duration WAIT = Duration.ofSeconds(20);

  /** The long-poll time after a failed call, in case a proxy's idle timeout caused the failure. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(2);

  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** A page of this size suggests that much more output follows. */
  private static final int LARGE_PAGE_BYTES = 256 * 1024;

  private final Link link;
  private final FollowView view;
  private volatile String token;
  private volatile Duration wait = WAIT;

  /** The first fetch may resume within a SQL result, so it can ask for its header again. */
  private boolean first = true;

  /** Set when the last page has been shown. */
  private @Nullable JobStatus last;

  private final LostOutput lost = new LostOutput();

  public Follower(Link link, FollowView view, String token) {
    this.link = link;
    this.view = view;
    this.token = token;
  }

  /** The token that fetches what has not been shown yet. */
  public String token() {
    return token;
  }

  public JobStatus follow() {
    while (true) {
      FetchResponse page = fetch();
      show(page);
      if (!page.getEnd() && page.getSerializedSize() >= LARGE_PAGE_BYTES) {
        link.call(RetryPeriod.FOLLOW, DEADLINE, this::stream);
      }
      JobStatus status = last;
      if (status != null) {
        return status;
      }
    }
  }

  /** Whether some of the output of a task's last attempt is lost or damaged. */
  public boolean incomplete(String task) {
    return lost.inLastAttemptOf(task);
  }

  private void show(FetchResponse page) {
    page.getResponsesList().forEach(lost::observe);
    view.page(page);
    token = page.getToken();
    if (page.getEnd()) {
      last = page.getJobStatus();
    }
  }

  /**
   * Shows pages from a stream, which costs less than a call for each, and delivers the next page
   * while one is shown. If the stream fails or reaches its deadline, the next fetch continues from
   * the token, and retries or reports the failure.
   *
   * @return whether the stream has ended normally
   */
  private boolean stream(SignalboxBlockingStub stub) {
    // Closing the context cancels the call, also when the view has thrown.
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      call.run(() -> stub.watch(request().build()).forEachRemaining(this::show));
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private FetchRequest.Builder request() {
    return FetchRequest.newBuilder()
        .setToken(token)
        .setPackedRows(view.takesPackedRows())
        .setColumnBatches(true);
  }

  private FetchResponse fetch() {
    FetchRequest.Builder request = request().setRepeatHeads(first && view.takesPackedRows());
    first = false;
    return link.call(
        RetryPeriod.FOLLOW,
        DEADLINE,
        stub -> {
          try {
            return stub.fetch(request.setWait(Times.duration(wait)).build());
          } catch (StatusRuntimeException e) {
            wait = SHORT_WAIT;
            throw e;
          }
        });
  }
}
