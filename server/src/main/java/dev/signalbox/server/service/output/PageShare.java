package dev.signalbox.server.service.output;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides a memory budget for pages among the open calls. Pages shrink as more calls open, because
 * each call may hold a page until a slow client has read it.
 */
public final class PageShare {
  static final int BYTES_MIN = 16 * 1024;

  /** Pages get only 1/32 of the heap, because each exists as messages and in several encodings. */
  private static final int PART_OF_HEAP = 32;

  private final long bytes;
  private final AtomicInteger open = new AtomicInteger();

  PageShare(long bytes) {
    this.bytes = bytes;
  }

  public static PageShare ofHeap() {
    return new PageShare(Runtime.getRuntime().maxMemory() / PART_OF_HEAP);
  }

  /** Counts as an open call until it is closed. */
  public interface Call extends AutoCloseable {
    @Override
    void close();
  }

  public Call open() {
    open.incrementAndGet();
    return open::decrementAndGet;
  }

  /** One call's share of the budget, at most {@code most} bytes. */
  int bytesMax(int most) {
    long share = bytes / Math.max(1, open.get());
    return (int) Math.min(most, Math.max(BYTES_MIN, share));
  }
}
