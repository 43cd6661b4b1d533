package dev.signalbox.worker.engine.docker;

import dev.signalbox.worker.background.Scheduler;
import dev.signalbox.worker.engine.docker.DockerApi.Listed;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes unneeded containers in the background: those of attempts whose end is recorded, those
 * orphaned by a crash, and, after a week, those abandoned by other workers.
 */
final class Leftovers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Leftovers.class);
  private static final long ROUND_MS = TimeUnit.HOURS.toMillis(1);
  private static final long OTHERS_KEPT_MS = TimeUnit.DAYS.toMillis(7);
  private static final long RETRY_MS = 5_000;

  private final DockerApi docker;
  private final DockerEngine.Owner owner;
  private final Predicate<String> wanted;
  private final ScheduledExecutorService thread = new Scheduler("container-leftovers");

  /** {@code wanted} matches the container names of the attempts that are still tracked. */
  Leftovers(DockerApi docker, DockerEngine.Owner owner, Predicate<String> wanted) {
    this.docker = docker;
    this.owner = owner;
    this.wanted = wanted;
  }

  /** Scans for leftover containers now and every hour. */
  void begin() {
    var _ = thread.scheduleWithFixedDelay(this::scan, 0, ROUND_MS, TimeUnit.MILLISECONDS);
  }

  /** Removes a container asynchronously, once the daemon is available. */
  void remove(String container) {
    thread.execute(() -> tryRemove(container));
  }

  private void tryRemove(String container) {
    try {
      docker.remove(container);
    } catch (IOException e) {
      LOG.info("container={} action=remove cause=\"{}\"", container, e.toString());
      if (!thread.isShutdown()) {
        var _ = thread.schedule(() -> tryRemove(container), RETRY_MS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private void scan() {
    try {
      for (Listed each : docker.list(ContainerConfig.CLUSTER_LABEL, owner.cluster())) {
        boolean own = each.worker().equals(owner.worker());
        if (own ? !wanted.test(each.name()) : isAbandoned(each)) {
          LOG.info("container={} action=remove cause=\"nobody needs it\"", each.name());
          docker.remove(each.name());
        }
      }
    } catch (IOException e) {
      LOG.info("event=leftovers-not-removed cause=\"{}\"", e.toString());
    }
  }

  private boolean isAbandoned(Listed container) throws IOException {
    long before = System.currentTimeMillis() - OTHERS_KEPT_MS;
    return !container.running()
        && docker
            .inspect(container.name())
            .filter(state -> state.endedMs() > 0 && state.endedMs() < before)
            .isPresent();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
