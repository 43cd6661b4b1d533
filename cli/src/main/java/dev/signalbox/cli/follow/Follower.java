package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.cli.connect.Link;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.text.Times;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Fetches page after page until the run's end. Each page's token is kept only after the page was
 * shown, so whatever happens in between, nothing is shown twice and nothing is missed.
 */
public final class Follower {
  private static final Duration WAIT = Duration.ofSeconds(20);

  /** After a failed call, which may have been a proxy's short idle timeout. */
  private static final Duration SHORT_WAIT = Duration.ofSeconds(2);

  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private final Link link;
  private final FollowView view;
  private volatile String token;
  private volatile Duration wait = WAIT;

  /** Whether nothing was fetched yet: the token may stand within a result. */
  private boolean first = true;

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

  /** Follows to the end; gives the run's last status. */
  public JobStatus follow() {
    FetchResponse page = fetch(token);
    while (!page.getEnd()) {
      // The next page comes while this one is shown.
      String after = page.getToken();
      CompletableFuture<FetchResponse> next =
          CompletableFuture.supplyAsync(() -> fetch(after), Thread::startVirtualThread);
      show(page);
      token = after;
      page = await(next);
    }
    show(page);
    token = page.getToken();
    return page.getJobStatus();
  }

  /** Whether some of the output of a task's last attempt is lost or damaged. */
  public boolean incomplete(String task) {
    return lost.inLastAttemptOf(task);
  }

  private void show(FetchResponse page) {
    page.getResponsesList().forEach(lost::observe);
    view.page(page);
  }

  private FetchResponse fetch(String from) {
    FetchRequest.Builder request =
        FetchRequest.newBuilder()
            .setToken(from)
            .setPackedRows(view.takesPackedRows())
            .setColumnBatches(true)
            .setRepeatHeads(first && view.takesPackedRows());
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

  private static FetchResponse await(CompletableFuture<FetchResponse> next) {
    try {
      return next.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException told) {
        throw told;
      }
      throw e;
    }
  }
}
