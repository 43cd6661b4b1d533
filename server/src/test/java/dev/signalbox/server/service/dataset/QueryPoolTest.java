package dev.signalbox.server.service.dataset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.server.platform.metrics.Metrics;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ReadPool;
import dev.signalbox.server.service.FakeReplica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class QueryPoolTest {
  private static final Executor THREADS = Thread::startVirtualThread;

  private final FakeReplica replica = new FakeReplica();
  private final AtomicLong nanos = new AtomicLong();
  private final QueryPool pool =
      new QueryPool(replica, new ReadPool(1, () -> nanos.addAndGet(ReadPool.SLICE_NS)));

  private void update() {
    var update = new DatasetRequest.Announce(Announcement.of("sales"), "test", "");
    var _ = replica.apply(new ChangeDatasets(update));
  }

  @Test
  void writesGoOnDuringAQueryWhichDoesNotSeeThem() {
    update();

    long seen =
        pool.run(
            Caller.ANONYMOUS,
            new Presence(),
            messages -> {
              CompletableFuture.runAsync(this::update, THREADS).join();
              return messages.datasets().lastNumber("sales");
            });

    assertThat(seen).isEqualTo(1);
    assertThat(replica.state().datasets().lastNumber("sales")).isEqualTo(2);
  }

  @Test
  void aScrapeEndsWhenItsClientLeaves() {
    var client = new Presence();
    var metrics = new Metrics(1_000);
    var collected = new AtomicLong();
    metrics.addLast(_ -> client.leave());
    metrics.addLast(_ -> collected.incrementAndGet());

    assertThatThrownBy(() -> metrics.text(ReadPool.checkpointOutside(client)))
        .hasMessageContaining("disconnected");
    assertThat(collected).hasValue(0);
    assertThat(metrics.text()).isNotEmpty();
  }

  @Test
  void anEndlessQueryLetsOthersPassAndEndsWhenItsClientLeaves() {
    var client = new Presence();
    var begun = new CompletableFuture<Boolean>();
    var endless =
        CompletableFuture.runAsync(
            () ->
                pool.run(
                    Caller.ANONYMOUS,
                    client,
                    messages -> {
                      begun.complete(true);
                      while (true) {
                        messages.facts().checkpoint();
                      }
                    }),
            THREADS);
    begun.join();

    boolean exists = pool.run(Caller.ANONYMOUS, new Presence(), each -> each.exists("sales"));
    client.leave();

    assertThat(exists).isFalse();
    assertThatThrownBy(endless::join).hasMessageContaining("disconnected");
  }
}
