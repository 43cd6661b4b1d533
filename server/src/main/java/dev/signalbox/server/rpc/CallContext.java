package dev.signalbox.server.rpc;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What a handler knows about its call, whatever the protocol.
 *
 * @param client tells a waiting handler when the client has left
 * @param sizing measures a page in the form in which it will be sent
 * @param blocking runs work that may block
 * @param provisional null unless the call was admitted without the read barrier that its token
 *     needs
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

  /** Leaves the event loop for work that may block. */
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
