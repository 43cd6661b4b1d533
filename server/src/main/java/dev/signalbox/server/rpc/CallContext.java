package dev.signalbox.server.rpc;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The protocol-independent context of a call.
 *
 * @param client notifies a waiting handler when the client disconnects
 * @param sizing measures the size of a response in its wire format
 * @param blocking runs work that may block
 * @param provisional null unless the call was authorized with possibly stale settings; see {@link
 *     OptimisticWrite}
 */
public record CallContext(
    Caller caller,
    Presence client,
    Sizing sizing,
    Executor blocking,
    OptimisticWrite.@Nullable Admission provisional) {
  public CallContext(Caller caller, Presence client, Sizing sizing, Executor blocking) {
    this(caller, client, sizing, blocking, null);
  }

  /** Runs blocking work off the event loop. */
  public <T> CompletionStage<T> offload(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    blocking.execute(
        () -> {
          try {
            result.complete(work.call());
          } catch (Exception | Error e) {
            result.completeExceptionally(e);
            if (e instanceof InterruptedException) {
              Thread.currentThread().interrupt();
            }
          }
        });
    return result;
  }
}
