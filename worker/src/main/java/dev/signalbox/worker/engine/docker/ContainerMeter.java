package dev.signalbox.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.run.Usage;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples a running container's memory and CPU use, which Docker discards when it ends. */
final class ContainerMeter {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerMeter.class);
  private static final long FIRST_MS = 250;
  private static final long INTERVAL_MS_MAX = 2_000;

  private final DockerApi docker;
  private final String container;
  private volatile Usage usage = Usage.NONE;

  ContainerMeter(DockerApi docker, String container) {
    this.docker = docker;
    this.container = container;
  }

  /** Samples until the returned thread is interrupted. */
  Thread start() {
    return Thread.ofVirtual().name("stats-" + container).start(this::run);
  }

  Usage usage() {
    return usage;
  }

  private void run() {
    try {
      for (long waitMs = FIRST_MS; ; waitMs = Math.min(waitMs + waitMs / 4, INTERVAL_MS_MAX)) {
        Thread.sleep(waitMs);
        add(docker.stats(container));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LOG.debug("container={} event=no-stats cause=\"{}\"", container, e.toString());
    }
  }

  /** Excludes the page cache, as for processes. Fields differ in cgroup v2, v1 and Podman. */
  void add(JsonNode stats) {
    JsonNode memory = stats.path("memory_stats");
    JsonNode parts = memory.path("stats");
    long bytes =
        parts.has("anon")
            ? parts.path("anon").asLong() + parts.path("shmem").asLong()
            : parts.path("total_rss").asLong(memory.path("usage").asLong());
    long cpuMs = stats.path("cpu_stats").path("cpu_usage").path("total_usage").asLong() / 1_000_000;
    usage =
        new Usage(Math.max(usage.peakMemoryBytes(), bytes), Math.max(usage.cpuMs(), cpuMs), false);
  }
}
