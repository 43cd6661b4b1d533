package dev.signalbox.server.rpc;

import dev.signalbox.core.error.ErrorCode;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs reads that can take long. They share a few cores in short time slices, so a long one delays
 * neither writes nor short reads.
 */
public final class ReadPool {
  /** Each read keeps its version of the state in memory. Further ones are rejected. */
  static final int READS_MAX = 256;

  public static final long SLICE_NS = 5_000_000;

  private final Semaphore cores;
  private final LongSupplier nanos;
  private final Semaphore places = new Semaphore(READS_MAX);

  /** Uses half the cores. */
  public ReadPool() {
    this(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), System::nanoTime);
  }

  public ReadPool(int cores, LongSupplier nanos) {
    this.cores = new Semaphore(cores, true);
    this.nanos = nanos;
  }

  /**
   * The read occupies a core, so it must not wait for a write, a disk or another server. It gets a
   * checkpoint to call in its loops, but never under the state's lock. The checkpoint lets other
   * reads pass, and throws once the client has left.
   */
  public <T> T run(Presence client, Function<Runnable, T> read) {
    if (!places.tryAcquire()) {
      throw new ServiceException(
          ErrorCode.SERVER_OVERLOADED,
          "the server is answering " + READS_MAX + " long reads; retry in a moment");
    }
    cores.acquireUninterruptibly();
    try {
      requirePresent(client);
      return read.apply(new TimeSlice(client));
    } finally {
      cores.release();
      places.release();
    }
  }

  /** A checkpoint for a read that must not queue for the pool. It only ends an abandoned read. */
  public static Runnable checkpointOutside(Presence client) {
    long beganNs = System.nanoTime();
    return () -> {
      if (System.nanoTime() - beganNs >= SLICE_NS) {
        client.watch();
      }
      requirePresent(client);
    };
  }

  private static void requirePresent(Presence client) {
    if (client.left()) {
      throw new ServiceException(ErrorCode.SERVER_UNAVAILABLE, "the client has disconnected");
    }
  }

  private final class TimeSlice implements Runnable {
    private final Presence client;
    private long beganNs = nanos.getAsLong();

    TimeSlice(Presence client) {
      this.client = client;
    }

    // A virtual thread is never preempted, so only a yield lets other handlers use its carrier.
    @SuppressWarnings("ThreadPriorityCheck")
    @Override
    public void run() {
      if (nanos.getAsLong() - beganNs >= SLICE_NS) {
        client.watch();
        cores.release();
        Thread.yield();
        cores.acquireUninterruptibly();
        requirePresent(client);
        beganNs = nanos.getAsLong();
      }
    }
  }
}
