package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.LinkRequest;
import dev.signalbox.api.members.v1.LinkResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Serves the long-lived gRPC streams ({@code Link}) on which other servers multiplex calls. */
final class InboundLinks implements AutoCloseable {
  /** How long the callers get to end their streams when this server stops. */
  private static final long DRAIN_MS = 1_000;

  private final Function<LinkRequest, CompletionStage<LinkResponse.Builder>> handler;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** The handler runs on an event loop, so it must not block. */
  InboundLinks(Function<LinkRequest, CompletionStage<LinkResponse.Builder>> handler) {
    this.handler = handler;
  }

  ServerCall.Listener<LinkRequest> start(
      ServerCall<LinkRequest, LinkResponse> call, Metadata headers) {
    Link link = new Link(call);
    call.sendHeaders(new Metadata());
    link.announce(true);
    links.add(link);
    if (closed) {
      link.end();
    } else {
      call.request(Integer.MAX_VALUE);
    }
    return link;
  }

  /** Answers the calls in progress first, so that a graceful stop leaves no outcome unknown. */
  @Override
  public void close() {
    closed = true;
    List<Link> open = List.copyOf(links);
    open.forEach(link -> link.announce(false));
    CompletableFuture.allOf(
            open.stream().map(link -> link.ended).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, DRAIN_MS, TimeUnit.MILLISECONDS)
        .join();
    open.forEach(Link::end);
  }

  private final class Link extends ServerCall.Listener<LinkRequest> {
    private final ServerCall<LinkRequest, LinkResponse> call;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The number of calls in progress, plus one until the caller half-closes the stream. */
    private final AtomicInteger unfinished = new AtomicInteger(1);

    Link(ServerCall<LinkRequest, LinkResponse> call) {
      this.call = call;
    }

    void announce(boolean open) {
      send(LinkResponse.newBuilder().setOpen(open));
    }

    private synchronized void send(LinkResponse.Builder response) {
      if (!ended.isDone()) {
        call.sendMessage(response.build());
      }
    }

    synchronized void end() {
      if (ended.complete(null)) {
        links.remove(this);
        call.close(Status.OK, new Metadata());
      }
    }

    @Override
    public void onMessage(LinkRequest request) {
      if (ended.isDone() || call.isCancelled()) {
        return;
      }
      unfinished.incrementAndGet();
      CompletableFuture.completedStage(request)
          .thenCompose(handler)
          .exceptionally(
              failure -> LinkResponse.newBuilder().setError(String.valueOf(failure.getCause())))
          .thenAccept(
              response -> {
                send(response.setId(request.getId()));
                finishOne();
              });
    }

    private void finishOne() {
      if (unfinished.decrementAndGet() == 0) {
        end();
      }
    }

    @Override
    public void onHalfClose() {
      finishOne();
    }

    @Override
    public void onCancel() {
      ended.complete(null);
      links.remove(this);
    }

    @Override
    public void onComplete() {
      onCancel();
    }
  }
}
