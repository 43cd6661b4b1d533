package dev.signalbox.wire.doctor;

import dev.signalbox.api.v1.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs checks at the same time, so that one that hangs neither delays nor hides the others. */
public final class Probes {
  /** Extra time for a probe with its own timeout to report its more specific error. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private record Running(String name, String advice, Future<List<Check>> result) {}

  private final Duration timeout;
  private final long endNs;
  private final List<Running> running = new ArrayList<>();

  public Probes(Duration timeout) {
    this.timeout = timeout;
    this.endNs = System.nanoTime() + timeout.plus(GRACE).toNanos();
  }

  public Duration timeout() {
    return timeout;
  }

  public Duration remaining() {
    return Duration.ofNanos(endNs - System.nanoTime()).minus(GRACE);
  }

  /** Starts a probe. The advice is shown to the user if it times out. */
  public void start(String name, String advice, Callable<List<Check>> probe) {
    FutureTask<List<Check>> task = new FutureTask<>(probe);
    // A virtual thread that hangs on a failed disk would block its shared carrier thread.
    Thread.ofPlatform().daemon().name("signalbox-doctor-" + name).start(task);
    running.add(new Running(name, advice, task));
  }

  /** Waits for the results, and returns them in the order in which the probes were started. */
  public List<Check> results() throws InterruptedException {
    List<Check> checks = new ArrayList<>();
    try {
      for (Running each : running) {
        checks.addAll(await(each));
      }
      return checks;
    } finally {
      running.forEach(each -> each.result().cancel(true));
    }
  }

  private List<Check> await(Running probe) throws InterruptedException {
    try {
      return probe.result().get(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      String summary = "no response within " + Checks.span(timeout.toMillis());
      return List.of(Checks.failed(probe.name(), summary, probe.advice()));
    } catch (ExecutionException e) {
      return List.of(
          Checks.unknown(
              probe.name(), "not checked: " + e.getCause(), "Remove that cause, and check again."));
    }
  }
}
