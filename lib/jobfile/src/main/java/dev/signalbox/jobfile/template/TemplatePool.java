package dev.signalbox.jobfile.template;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.jobfile.template.TemplateResult.Status;
import java.io.IOException;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests in a bounded number of {@link TemplateProcess template processes}; further requests
 * wait in order. Processes start on demand and exit when they are idle.
 */
public final class TemplatePool {
  /** One pool per JVM, to bound the total resources that templates use. */
  public static final TemplatePool SHARED = new TemplatePool(TemplateProcess.Limits.DEFAULT);

  private static final int PROCESSES_MAX = 2;
  private static final int CACHED_MAX = 8;

  private final TemplateProcess.Limits limits;
  private final Semaphore permits = new Semaphore(PROCESSES_MAX, true);
  private final Deque<TemplateProcess> idle = new ConcurrentLinkedDeque<>();

  /** An LRU cache by request hash, because all tasks of a run make the same request. */
  private final SequencedMap<String, List<TemplateResult>> cache =
      new LinkedHashMap<>(2 * CACHED_MAX, 0.75f, true);

  TemplatePool(TemplateProcess.Limits limits) {
    this.limits = limits;
  }

  /** Returns each template's result in order, stopping after the first fatal error. */
  public List<TemplateResult> run(TemplateRequest request) {
    if (request.templates().isEmpty()) {
      return List.of();
    }
    String key = Hashes.sha256Hex(request.encode());
    List<TemplateResult> known = cached(key);
    if (known != null) {
      return known;
    }
    try {
      permits.acquire();
      try {
        known = cached(key);
        return known != null ? known : runAndCache(key, request);
      } finally {
        permits.release();
      }
    } catch (IOException e) {
      return unavailable(request, "the template process cannot be started: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return unavailable(request, "rendering was interrupted");
    }
  }

  private List<TemplateResult> runAndCache(String key, TemplateRequest request)
      throws IOException, InterruptedException {
    TemplateProcess process = idle.pollFirst();
    if (process == null || !process.isAlive()) {
      process = new TemplateProcess(limits);
    }
    List<TemplateResult> results = process.run(request);
    if (results.getLast().status() == Status.UNAVAILABLE) {
      // The pooled process may have just exited after its idle timeout or a signal.
      process = new TemplateProcess(limits);
      results = process.run(request);
    }
    if (process.isAlive()) {
      idle.addFirst(process);
    }
    if (results.getLast().status() != Status.UNAVAILABLE) {
      remember(key, results);
    }
    return results;
  }

  private synchronized @Nullable List<TemplateResult> cached(String key) {
    return cache.get(key);
  }

  private synchronized void remember(String key, List<TemplateResult> results) {
    cache.put(key, results);
    if (cache.size() > CACHED_MAX) {
      cache.pollFirstEntry();
    }
  }

  private static List<TemplateResult> unavailable(TemplateRequest request, String why) {
    return List.of(new TemplateResult(request.templates().getFirst(), Status.UNAVAILABLE, why));
  }
}
