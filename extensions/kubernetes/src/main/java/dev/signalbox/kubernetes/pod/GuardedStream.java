package dev.signalbox.kubernetes.pod;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * A stream from the API server with a read timeout. Load balancers drop idle connections without
 * closing them, and the client library has no such timeout.
 */
final class GuardedStream extends FilterInputStream {
  private static final long CHECK_MS = 250;

  private final Predicate<Duration> giveUp;

  /** Wraps a stream. {@code giveUp} is polled during a blocked read with the elapsed time. */
  GuardedStream(InputStream in, Predicate<Duration> giveUp) {
    super(in);
    this.giveUp = giveUp;
  }

  @Override
  public int read() throws IOException {
    return guarded(in::read);
  }

  /** After a timeout, the abandoned read may still write to {@code bytes}. */
  @Override
  public int read(byte[] bytes, int from, int count) throws IOException {
    return guarded(() -> in.read(bytes, from, count));
  }

  private int guarded(Callable<Integer> read) throws IOException {
    FutureTask<Integer> task = new FutureTask<>(read);
    Thread.ofVirtual().name("pod-stream").start(task);
    return await(task, giveUp);
  }

  static <T> T await(Future<T> result, Predicate<Duration> giveUp) throws IOException {
    long startNs = System.nanoTime();
    try {
      while (true) {
        try {
          return result.get(CHECK_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          Duration silence = Duration.ofNanos(System.nanoTime() - startNs);
          if (giveUp.test(silence)) {
            throw new IOException("the API server sent nothing for " + silence.toSeconds() + " s");
          }
        }
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    } finally {
      if (!result.isDone()) {
        result.cancel(true);
      }
    }
  }
}
