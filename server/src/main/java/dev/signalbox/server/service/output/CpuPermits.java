package dev.signalbox.server.service.output;

import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Limits how many CPU-bound operations run concurrently. */
interface CpuPermits {
  CpuPermits AT_ONCE = Supplier::get;

  /** Waits for a permit, then runs the work. */
  <T> T take(Supplier<T> work) throws InterruptedException;

  /**
   * Uses at most half the cores, in arrival order. Otherwise a thousand new streams would occupy
   * every core until their sockets are full, and delay status calls.
   */
  static CpuPermits ofHalfTheCores() {
    return inOrder(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
  }

  static CpuPermits inOrder(int atOnce) {
    Semaphore free = new Semaphore(atOnce, true);
    return new CpuPermits() {
      @Override
      public <T> T take(Supplier<T> work) throws InterruptedException {
        free.acquire();
        try {
          return work.get();
        } finally {
          free.release();
        }
      }
    };
  }
}
