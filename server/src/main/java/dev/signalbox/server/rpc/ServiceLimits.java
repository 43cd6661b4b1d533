package dev.signalbox.server.rpc;

import java.time.Duration;

/**
 * The limits on API calls.
 *
 * @param requestBytesMax the size of a request message or body
 * @param batchMax the number of submissions in one call
 * @param pageBytesMax the size of one Fetch response
 * @param waitMax how long one Fetch may wait
 * @param waitingMax the number of concurrently waiting Fetch calls
 * @param fakeTasks whether tasks with scripted outcomes are accepted
 */
public record ServiceLimits(
    int requestBytesMax,
    int batchMax,
    int pageBytesMax,
    Duration waitMax,
    int waitingMax,
    boolean fakeTasks) {
  public static final ServiceLimits DEFAULT =
      new ServiceLimits(4 * 1024 * 1024, 500, 1024 * 1024, Duration.ofSeconds(60), 10_000, false);

  public ServiceLimits withFakeTasks(boolean accepted) {
    return new ServiceLimits(
        requestBytesMax, batchMax, pageBytesMax, waitMax, waitingMax, accepted);
  }
}
