package dev.signalbox.server.service.output;

import dev.signalbox.server.rpc.Presence;

/**
 * Limits the memory for oversized result rows. Each is buffered whole until it has been sent. One
 * row is always allowed, whatever its size.
 */
final class LongRows {
  /** Rows may use a quarter of the heap, which leaves room for an encoded copy of each. */
  private static final int PART_OF_HEAP = 4;

  private static final long POLL_MS = 250;

  private final long bytesMax;
  private long bytes;

  LongRows(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  static LongRows ofHeap() {
    return new LongRows(Runtime.getRuntime().maxMemory() / PART_OF_HEAP);
  }

  /**
   * Waits to reserve memory for a row until its response is sent. Returns false if the deadline
   * ({@link System#nanoTime}) passes or the client disconnects first.
   */
  synchronized boolean take(int row, Presence client, long deadlineNs) throws InterruptedException {
    while (bytes > 0 && bytes + row > bytesMax) {
      if (client.left() || deadlineNs - System.nanoTime() <= 0) {
        return false;
      }
      wait(POLL_MS);
    }
    bytes += row;
    client.whenServed(() -> release(row));
    return true;
  }

  private synchronized void release(int row) {
    bytes -= row;
    notifyAll();
  }
}
