package dev.signalbox.server.platform.metrics;

import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

final class JvmMetrics {
  /** The exported name prefixes. Some other JVM metrics pause all threads to find deadlocks. */
  private static final List<String> INCLUDED =
      List.of(
          "process_",
          "jvm_gc_collection_seconds",
          "jvm_memory_committed_bytes",
          "jvm_memory_pool_used_bytes",
          "jvm_threads_current");

  private final PrometheusRegistry registry = new PrometheusRegistry();

  JvmMetrics() {
    ProcessMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
  }

  void collect(Scrape scrape) {
    registry.scrape(name -> INCLUDED.stream().anyMatch(name::startsWith)).forEach(scrape::add);
    // Earlier releases export these two without the area label that the Prometheus client adds.
    Runtime runtime = Runtime.getRuntime();
    scrape.gauge(
        "jvm_memory_used_bytes", "Heap in use.", runtime.totalMemory() - runtime.freeMemory());
    scrape.gauge("jvm_memory_max_bytes", "Maximum heap size.", runtime.maxMemory());
  }
}
