package dev.signalbox.server.service.output;

import dev.signalbox.server.rpc.Presence;

/**
 * Rows that are longer than a frame are held whole, each until its client has taken it. Of these
 * only so many are under way at once that they leave the memory to others; one always may be.
 */
final class LongRows {
  /** A row is held as it was read, and once more in the form in which it goes out. */
  private static final int PART_OF_HEAP = 4;

  private static final long LOOK_MS = 250;

  private final long bytesMax;
  private long bytes;

  LongRows(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  static LongRows ofHeap() {
    return new LongRows(Runtime.getRuntime().maxMemory() / PART_OF_HEAP);
  }

  /**
   * Waits until there is room for a row. What it takes is given back when its client is served.
   *
   * @param deadlineNs of {@link System#nanoTime}
   * @return whether there was room before the deadline, and the client was still there
   */
  synchronized boolean take(int row, Presence client, long deadlineNs) throws InterruptedException {
    while (bytes > 0 && bytes + row > bytesMax) {
      if (client.left() || deadlineNs - System.nanoTime() <= 0) {
        return false;
      }
      wait(LOOK_MS);
    }
    bytes += row;
    client.whenServed(() -> giveBack(row));
    return true;
  }

  private synchronized void giveBack(int row) {
    bytes -= row;
    notifyAll();
  }
}
