package dev.signalbox.server.fetch;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.Token;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.replica.ReplicatedState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Finds the run that a token or an id names. */
public final class RunLookup {
  /** How long a call waits for a server that is behind. */
  public static final Duration CATCH_UP_MAX = Duration.ofSeconds(5);

  private RunLookup() {}

  /** Finds a run; a node that knows less of it than the token's holder must catch up first. */
  public static Optional<Run> find(ReplicatedState replica, Token token) {
    Optional<Run> run = find(replica, token.run(), token.index()).filter(token::isOf);
    if (run.isEmpty() || token.cursor().changes() <= run.get().changes().size()) {
      return run;
    }
    if (!replica.catchUp(CATCH_UP_MAX)) {
      throw Refusals.notAppliedYet();
    }
    return find(replica, token.run(), token.index());
  }

  private static Optional<Run> find(ReplicatedState replica, RunId id, long index) {
    Optional<Run> run = replica.live(id).or(() -> replica.find(id));
    if (run.isPresent() || index == 0) {
      return run;
    }
    try {
      if (!replica.awaitApplied(index, CATCH_UP_MAX).toCompletableFuture().get()) {
        throw Refusals.notAppliedYet();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusals.notAppliedYet();
    } catch (ExecutionException e) {
      throw Refusals.from(e.getCause() == null ? e : e.getCause());
    }
    return replica.live(id).or(() -> replica.find(id));
  }
}
