package dev.signalbox.server.rpc;

import dev.signalbox.core.error.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tracks whether the server accepts user calls yet, and holds the request limits. */
public final class Gate {
  private final ServiceLimits limits;
  private final InboundBytes inbound;
  private volatile long lastArrivalNs = System.nanoTime();
  private final CompletableFuture<Void> open = new CompletableFuture<>();

  public Gate(ServiceLimits limits) {
    this(limits, InboundBytes.ofHeap());
  }

  public Gate(ServiceLimits limits, InboundBytes inbound) {
    this.limits = limits;
    this.inbound = inbound;
  }

  public ServiceLimits limits() {
    return limits;
  }

  /** The memory limit for incoming gRPC and REST requests. */
  public InboundBytes inbound() {
    return inbound;
  }

  /** Starts admitting calls, once the server has recovered its state. */
  public Gate open() {
    open.complete(null);
    return this;
  }

  public boolean isOpen() {
    return open.isDone();
  }

  /** Completes when calls are admitted. Used to hold calls from clients that do not retry. */
  public CompletionStage<Void> opened() {
    return open;
  }

  /** The monotonic time of the last call, used to shut down an idle server. */
  public long lastArrivalNs() {
    return lastArrivalNs;
  }

  /** Admits a user's call, or throws {@link ServiceException} while the server is starting. */
  public void enter() {
    lastArrivalNs = System.nanoTime();
    if (!open.isDone()) {
      throw starting();
    }
  }

  public static ServiceException starting() {
    return new ServiceException(
        ErrorCode.SERVER_UNAVAILABLE, "the server is starting and replaying its log; try again");
  }
}
