package dev.signalbox.worker.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.LeaseDeadline;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Lease renewals can overtake queued starts, so each start must keep its original lease. */
final class WorkerLeaseTest {
  private final AtomicLong nowNs = new AtomicLong();
  private final Queue<Runnable> queue = new ArrayDeque<>();
  private final List<AttemptOrder> orders = new ArrayList<>();
  private final Worker worker =
      new Worker(
              new WorkerContext(
                  (_, _) -> Path.of("output"),
                  queue::add,
                  (_, _) -> {},
                  () -> 0,
                  (_, _) -> CompletableFuture.completedStage(null),
                  UnaryOperator.identity(),
                  WorkerContext.Compiling.NOTHING),
              new NoReports(),
              new LeaseDeadline(nowNs::get))
          .with(List.of("script"), _ -> new Recording());

  private void start(int id) {
    JobSpec job = JobSpec.of("job", TaskSpec.of("task", new Action.Script("true")));
    Run run = Run.submitted(new RunId(id), Submission.of(job), 1, 1);
    AttemptKey key = new AttemptKey(run.id(), "task", 1, id);
    worker.start(
        new WorkerPort.Held(
            key,
            run,
            0,
            TaskSecrets.NONE,
            FilePlan.NONE,
            NamespacePolicy.OPEN,
            false,
            Map.of(),
            false));
  }

  private List<Boolean> leasesAreOver() {
    while (!queue.isEmpty()) {
      queue.remove().run();
    }
    return orders.stream().map(order -> order.lease().isOver()).toList();
  }

  @Test
  void aLateRenewalDoesNotReviveAQueuedOrder() {
    worker.renew(30);
    start(1);
    nowNs.set(30);
    worker.renew(60);
    start(2);
    assertThat(leasesAreOver()).containsExactly(true, false);
  }

  @Test
  void renewalsInTimeExtendTheLeaseInAnyOrder() {
    worker.renew(30);
    start(1);
    nowNs.set(29);
    worker.renew(60);
    worker.renew(45);
    nowNs.set(59);
    assertThat(leasesAreOver()).containsExactly(false);
  }

  private static final class NoReports implements Reports {
    @Override
    public CompletableFuture<Decision> report(Command command) {
      return new CompletableFuture<>();
    }

    @Override
    public void grown(AttemptKey key, long bytes) {}
  }

  private final class Recording implements Engine {
    @Override
    public void start(AttemptOrder order) {
      orders.add(order);
    }

    @Override
    public Set<AttemptKey> recover(Set<AttemptKey> expected) {
      return expected;
    }

    @Override
    public void stop(AttemptKey key, StopReason reason, long graceMs) {}

    @Override
    public void forget(AttemptKey key) {}

    @Override
    public void close() {}
  }
}
