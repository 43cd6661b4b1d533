package dev.signalbox.server.rpc;

import dev.signalbox.core.error.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Whether the server takes users' calls yet, and the limits that apply to them. */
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

  /** The bounds that hold for every call. */
  public ServiceLimits limits() {
    return limits;
  }

  /** What is coming in by both APIs. */
  public InboundBytes inbound() {
    return inbound;
  }

  /** From now on calls are let in: the node knows all that it knew before it was started. */
  public Gate open() {
    open.complete(null);
    return this;
  }

  public boolean isOpen() {
    return open.isDone();
  }

  /** Complete when calls are let in, for callers that would not come again. */
  public CompletionStage<Void> opened() {
    return open;
  }

  /** When the last call came in, monotonic time: a server that nobody calls may end. */
  public long lastArrivalNs() {
    return lastArrivalNs;
  }

  /**
   * Lets a user's call in.
   *
   * @throws ServiceException while the server is starting
   */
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
