package dev.signalbox.server.store.output;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.worker.session.WorkerContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Copies a finished attempt's output to a second server, before the attempt's end is reported. */
public record OutputReplication(OtherServers others, ClusterOutput outputs, Executor blocking)
    implements WorkerContext.Copies {
  @Override
  public void grown(AttemptKey key, long bytes) {
    outputs.grown(key, bytes);
  }

  /** Never completes if this server stops first. The copy is repeated after the restart. */
  @Override
  public CompletionStage<Void> copied(AttemptKey key, long bytes) {
    grown(key, bytes);
    if (bytes == 0 || others.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    CompletableFuture<Void> copied = new CompletableFuture<>();
    blocking.execute(
        () -> {
          try {
            outputs.copyElsewhere(key, bytes);
            copied.complete(null);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (RuntimeException e) {
            copied.completeExceptionally(e);
          }
        });
    return copied;
  }
}
