package dev.signalbox.e2e.chaos;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.SignalboxGrpc.SignalboxBlockingStub;
import dev.signalbox.e2e.support.Machine;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends each call to a random server, and repeats it elsewhere after a temporary error. */
public record ChaosClient(Supplier<List<Machine>> members) {
  private static final Metadata.Key<String> STALE =
      Metadata.Key.of("signalbox-stale", Metadata.ASCII_STRING_MARSHALLER);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int DEADLINE_S_MAX = 15;

  public ChaosClient(Machine server) {
    this(() -> List.of(server));
  }

  public <T> T call(Function<SignalboxBlockingStub, T> call) throws InterruptedException {
    long endNs = System.nanoTime() + TIMEOUT.toNanos();
    int first = Chaos.CLIENT_RANDOM.nextInt(members.get().size());
    // The first deadline is short, so that some retries overlap the original request.
    for (int tries = 0; ; tries++) {
      List<Machine> servers = members.get();
      Machine server = servers.get((first + tries) % servers.size());
      try {
        return call.apply(
            SignalboxGrpc.newBlockingStub(server.channel())
                .withDeadlineAfter(Math.min(2 + tries, DEADLINE_S_MAX), TimeUnit.SECONDS));
      } catch (StatusRuntimeException e) {
        if (!isTemporary(e.getStatus()) || System.nanoTime() - endNs > 0) {
          throw e;
        }
        Thread.sleep(100);
      }
    }
  }

  /** Whether to retry. An error without an "SB-" code comes from the connection. */
  static boolean isTemporary(Status status) {
    String text = String.valueOf(status.getDescription());
    return !text.startsWith("SB-")
        || text.matches("(?s)SB-([A-Z]+-503|NODE-504|NODE-429|DISK-507).*");
  }

  static boolean isStale(@Nullable Metadata headers) {
    return headers != null && headers.containsKey(STALE);
  }

  FetchResponse fetch(String token) throws InterruptedException {
    FetchRequest request =
        FetchRequest.newBuilder().setToken(token).setWait(Durations.fromSeconds(1)).build();
    return call(api -> api.fetch(request));
  }

  /** Lists the matching runs from all pages, newest first. */
  List<Run> list(ListRequest.Builder request) throws InterruptedException {
    List<Run> runs = new ArrayList<>();
    do {
      ListResponse page = call(api -> api.list(request.setPageSize(1_000).build()));
      runs.addAll(page.getRunsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return runs;
  }
}
