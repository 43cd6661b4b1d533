package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.LinkRequest;
import dev.signalbox.api.members.v1.LinkResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a long-lived gRPC stream that multiplexes calls to another server. It is only
 * an optimization: callers use unary RPCs while the stream is closed or the other server is too old
 * to support it.
 */
final class MemberLink {
  /** Larger messages bypass the stream, because they would delay those behind them. */
  static final int MESSAGE_BYTES_MAX = 60_000;

  private static final long REOPEN_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long UNSUPPORTED_NS = TimeUnit.SECONDS.toNanos(30);

  /** One timer expires all asynchronous calls, so they can exceed their timeout by this much. */
  private static final long EXPIRY_ROUND_MS = 500;

  private record Pending(
      OpenCall stream, CompletableFuture<LinkResponse> response, long deadlineNs) {}

  private final Channel channel;
  private final Consumer<Status> outcomes;
  private @Nullable OpenCall stream;
  private long reopenNs = System.nanoTime();
  private long lastId;
  private boolean retired;

  MemberLink(Channel channel, Consumer<Status> outcomes) {
    this.channel = channel;
    this.outcomes = outcomes;
  }

  /**
   * Sends a call. The response completes on an event loop, and fails with {@link
   * StatusRuntimeException}.
   *
   * @return empty if nothing was sent
   */
  synchronized Optional<CompletableFuture<LinkResponse>> send(
      LinkRequest.Builder call, long timeoutMs) {
    Optional<Pending> sent = trySend(call, timeoutMs);
    sent.ifPresent(pending -> pending.stream.setTimer());
    return sent.map(Pending::response);
  }

  /** Like {@link #send}, but waits for the response, and fails as a blocking stub does. */
  Optional<LinkResponse> call(LinkRequest.Builder call, long timeoutMs) {
    return trySend(call, timeoutMs).map(MemberLink::await);
  }

  private static LinkResponse await(Pending pending) {
    while (true) {
      try {
        return pending.response.get(pending.deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        pending.stream.expire();
      } catch (ExecutionException e) {
        throw Status.fromThrowable(e).asRuntimeException();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withCause(e).asRuntimeException();
      }
    }
  }

  private synchronized Optional<Pending> trySend(LinkRequest.Builder call, long timeoutMs) {
    OpenCall current = stream;
    if (current == null) {
      if (!retired && System.nanoTime() - reopenNs >= 0) {
        stream = new OpenCall();
        stream.start();
      }
      return Optional.empty();
    }
    LinkRequest request = call.setId(++lastId).build();
    return current.open
            && current.call.isReady()
            && request.getSerializedSize() <= MESSAGE_BYTES_MAX
        ? Optional.of(current.send(request, timeoutMs))
        : Optional.empty();
  }

  /** Ends the stream when its calls have been answered, and opens no other. */
  synchronized void retire() {
    retired = true;
    if (stream != null) {
      stream.drain();
    }
  }

  /** The link's lock guards this stream's fields. Responses are completed outside the lock. */
  private final class OpenCall extends ClientCall.Listener<LinkResponse> {
    private final ClientCall<LinkRequest, LinkResponse> call =
        channel.newCall(
            MembersGrpc.getLinkMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run));
    private final Map<Long, Pending> pending = new HashMap<>();
    private boolean open;
    private boolean draining;
    private boolean timerSet;

    void start() {
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE);
    }

    Pending send(LinkRequest request, long timeoutMs) {
      long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
      var sent = new Pending(this, new CompletableFuture<>(), deadlineNs);
      pending.put(request.getId(), sent);
      call.sendMessage(request);
      return sent;
    }

    void drain() {
      open = false;
      if (!draining) {
        draining = true;
        call.halfClose();
      }
    }

    private void setTimer() {
      if (!timerSet && !pending.isEmpty()) {
        timerSet = true;
        CompletableFuture.delayedExecutor(EXPIRY_ROUND_MS, TimeUnit.MILLISECONDS, Runnable::run)
            .execute(this::onTimer);
      }
    }

    private void onTimer() {
      expire();
      synchronized (MemberLink.this) {
        timerSet = false;
        setTimer();
      }
    }

    private void expire() {
      List<Pending> late;
      synchronized (MemberLink.this) {
        long nowNs = System.nanoTime();
        late = pending.values().stream().filter(each -> nowNs - each.deadlineNs >= 0).toList();
        pending.values().removeIf(each -> nowNs - each.deadlineNs >= 0);
      }
      late.forEach(
          each -> fail(each, Status.DEADLINE_EXCEEDED.withDescription("no response in time")));
    }

    @Override
    public void onMessage(LinkResponse response) {
      Pending answered;
      synchronized (MemberLink.this) {
        if (response.hasOpen()) {
          open = !draining;
          if (!response.getOpen()) {
            drain();
          }
          return;
        }
        answered = pending.remove(response.getId());
      }
      if (answered == null) {
        return;
      }
      if (response.hasError()) {
        fail(answered, Status.UNAVAILABLE.withDescription(response.getError()));
      } else {
        outcomes.accept(Status.OK);
        answered.response.complete(response);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      List<Pending> unanswered;
      synchronized (MemberLink.this) {
        stream = null;
        boolean unsupported = status.getCode() == Status.Code.UNIMPLEMENTED;
        reopenNs = System.nanoTime() + (unsupported ? UNSUPPORTED_NS : REOPEN_NS);
        unanswered = List.copyOf(pending.values());
        pending.clear();
      }
      Status failure =
          status.isOk() ? Status.UNAVAILABLE.withDescription("the server is stopping") : status;
      unanswered.forEach(each -> fail(each, failure));
    }

    private void fail(Pending failed, Status status) {
      outcomes.accept(status);
      failed.response.completeExceptionally(status.asRuntimeException());
    }
  }
}
