package dev.signalbox.server.fetch;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.Token;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.replica.ReplicatedState;
import java.util.Optional;

/** Finds the run that a token or an id names. */
public final class RunLookup {
  private RunLookup() {}

  /** Finds a run. A server that knows less of it than the token's holder catches up first. */
  public static Optional<Run> find(ReplicatedState replica, Token token) {
    boolean applied = token.index() <= replica.index();
    Optional<Run> run = find(replica, token.run());
    if (run.isEmpty() ? !applied : token.isOf(run.get()) && isAhead(token, run.get())) {
      if (!replica.barrier().await()) {
        throw Refusals.notAppliedYet();
      }
      run = find(replica, token.run());
      if (run.isEmpty() && token.index() > replica.index()) {
        throw Refusals.notAppliedYet();
      }
    }
    return run.filter(token::isOf);
  }

  private static boolean isAhead(Token token, Run run) {
    return token.cursor().changes() > run.changes().size();
  }

  private static Optional<Run> find(ReplicatedState replica, RunId id) {
    return replica.live(id).or(() -> replica.find(id));
  }
}
