package dev.signalbox.server.rpc;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total bytes of unread gRPC and REST requests, complete or partial. A limit per request
 * is not enough, because the number of requests is unbounded.
 */
public final class InboundBytes {
  /**
   * The bytes of each request that are exempt, so that status and cancel calls work on an
   * overloaded server. The number of connections bounds their total.
   */
  static final int FREE_BYTES = 16 * 1024;

  private static final int PART_OF_HEAP = 8;

  private final long max;
  private final AtomicLong held = new AtomicLong();

  public InboundBytes(long max) {
    this.max = max;
  }

  /** Uses a fraction of the heap, which leaves room for the objects parsed from requests. */
  static InboundBytes ofHeap() {
    return new InboundBytes(Runtime.getRuntime().maxMemory() / PART_OF_HEAP);
  }

  /** The bytes that currently count against the limit. */
  public long held() {
    return held.get();
  }

  public Request begin() {
    return new Request();
  }

  /** One request, counted until it is closed. */
  public final class Request implements AutoCloseable {
    private long bytes;
    private boolean closed;

    private Request() {}

    /** Throws {@link ServiceException} beyond the limit. The caller must then abort the request. */
    public synchronized void received(long more) {
      if (closed) {
        return;
      }
      long before = counted();
      bytes += more;
      if (held.addAndGet(counted() - before) > max && counted() > 0) {
        throw ApiErrors.tooMuchUnderWay();
      }
    }

    private long counted() {
      return Math.max(0, bytes - FREE_BYTES);
    }

    @Override
    public synchronized void close() {
      if (!closed) {
        closed = true;
        held.addAndGet(-counted());
      }
    }
  }
}
