package dev.signalbox.bench;

import com.google.common.io.Closer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Submits runs to a scheduler over REST, and times their starts. */
record RestLoad(Scheduler scheduler, StartSignals signals) {
  private static final int CALLERS = 8;

  /** Sorted times from submission to start. Each submission waits for the previous start. */
  double[] latenciesMs(int runs) throws IOException, InterruptedException {
    HttpConnection.Post post = scheduler.submission(0);
    double[] ms = new double[runs];
    try (HttpConnection connection = new HttpConnection(post.endpoint())) {
      for (int i = 0; i < runs; i++) {
        long beganNs = System.nanoTime();
        connection.post(post.path(), post.body());
        ms[i] = (signals.await(1) - beganNs) / 1e6;
      }
    }
    Arrays.sort(ms);
    return ms;
  }

  /**
   * Eight callers each submit the next run when their previous submission has been answered. The
   * time runs from the first submission to the last start.
   */
  double runsPerSecond(int runs) throws InterruptedException, ExecutionException {
    AtomicInteger next = new AtomicInteger();
    Callable<Object> caller = Executors.callable(() -> submit(next, runs));

    long beganNs = System.nanoTime();
    try (ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
      for (Future<Object> each : callers.invokeAll(Collections.nCopies(CALLERS, caller))) {
        each.get();
      }
    }
    return runs / ((signals.await(runs) - beganNs) / 1e9);
  }

  private void submit(AtomicInteger next, int runs) {
    Map<HttpConnection.Endpoint, HttpConnection> connections = new HashMap<>();
    try (Closer closer = Closer.create()) {
      for (int i = next.getAndIncrement(); i < runs; i = next.getAndIncrement()) {
        HttpConnection.Post post = scheduler.submission(i);
        HttpConnection connection = connections.get(post.endpoint());
        if (connection == null) {
          connection = closer.register(new HttpConnection(post.endpoint()));
          connections.put(post.endpoint(), connection);
        }
        connection.post(post.path(), post.body());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
