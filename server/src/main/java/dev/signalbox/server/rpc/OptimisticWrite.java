package dev.signalbox.server.rpc;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.server.raft.replica.Proposals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A write that is authorized with this server's possibly stale settings, skipping the read barrier.
 * Its command carries the settings version, and the state machine rejects an outdated one. A write
 * that fails without effect is authorized and handled again after the barrier, so clients never see
 * a result based on stale settings.
 */
public final class OptimisticWrite {
  /** A handler whose only effect is one command, which it proposes through the guard. */
  public interface Work<A, B> {
    CompletionStage<B> handle(CallContext call, A request, Guard guard);
  }

  /** Proposes a handler's command. The handler must fail if the command is rejected. */
  public interface Guard {
    /** Proposes unconditionally, for a call that has passed the read barrier or needs none. */
    Guard NONE = Proposals::propose;

    CompletionStage<Decision> propose(Proposals proposals, Command command);
  }

  /**
   * Records that a call was authorized with possibly stale settings.
   *
   * @param settingsVersion the settings' version, read before the caller was identified
   * @param confirm waits until this server is up to date, then identifies and authorizes the caller
   *     again
   */
  public record Admission(long settingsVersion, Supplier<Caller> confirm) {}

  private final Admission admission;
  private volatile boolean mayHaveEffect;

  private OptimisticWrite(Admission admission) {
    this.admission = admission;
  }

  static <A, B> CompletionStage<B> handle(Work<A, B> work, CallContext call, A request) {
    Admission admission = call.provisional();
    if (admission == null) {
      return work.handle(call, request, Guard.NONE);
    }
    OptimisticWrite write = new OptimisticWrite(admission);
    return CompletableFuture.completedStage(request)
        .thenCompose(_ -> work.handle(call, request, write::propose))
        .exceptionallyComposeAsync(
            failure ->
                write.mayHaveEffect || isUnavailable(failure)
                    ? CompletableFuture.failedStage(failure)
                    : work.handle(write.confirmed(call), request, Guard.NONE),
            // Retries on a new thread, because the read barrier must not block the log's apply
            // thread.
            Thread.ofVirtual().name("write-retry")::start);
  }

  private CompletionStage<Decision> propose(Proposals proposals, Command command) {
    mayHaveEffect = true;
    return proposals
        .propose(new Command.IfSettings(admission.settingsVersion(), command))
        .thenApply(
            decision -> {
              mayHaveEffect =
                  !(decision instanceof Decision.Rejected rejected
                      && rejected.reason() == Decision.Reason.AUTH_CHANGED);
              return decision;
            });
  }

  /**
   * Whether the write failed because the cluster is unavailable. It is not retried then, because
   * the handler has already waited for a leader.
   */
  private static boolean isUnavailable(Throwable failure) {
    return failure.getCause() instanceof ServiceException e
        && e.code() == ErrorCode.SERVER_UNAVAILABLE;
  }

  private CallContext confirmed(CallContext call) {
    return new CallContext(
        admission.confirm().get(), call.client(), call.sizing(), call.blocking());
  }
}
