package dev.signalbox.core.compat;

import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.error.ErrorCode;
import java.util.Optional;
import java.util.function.Predicate;

/** The size and count limits of the replicated state at older feature levels. */
final class OldLimits {
  private OldLimits() {}

  static class Level5 extends LimitRules {
    @Override
    public boolean protectsAdmittedWork() {
      return false;
    }
  }

  static class Level4 extends Level5 {
    private static final long MIB = 1 << 20;

    /** Exempts no namespace from a cluster-wide limit, however little it uses. */
    @Override
    public long ownShare(long used) {
      return Long.MAX_VALUE;
    }

    @Override
    public boolean isFull(StateBudget budget, String name, StateKind kind, int count, int max) {
      return count >= max;
    }

    @Override
    public Predicate<String> evictableFor(String dataset) {
      return _ -> true;
    }

    @Override
    public boolean trimsHistory(StateBudget budget, String dataset, long clusterBytes, long max) {
      return clusterBytes > max;
    }

    @Override
    public Optional<String> notesProblem(String namespace, long ownBytes, long clusterBytes) {
      if (ownBytes > 4 * MIB) {
        return Optional.of("the notes of namespace " + namespace + " would exceed 4 MiB");
      }
      return clusterBytes > 16 * MIB
          ? Optional.of("the notes of all runs would exceed 16 MiB")
          : Optional.empty();
    }

    @Override
    public Optional<String> taskStateProblem(long clusterChars) {
      return clusterChars > 16 * MIB
          ? Optional.of(
              ErrorCode.TASK_STATE_FULL.message(
                  "the state of all tasks exceeds 16 MiB; delete some with: signalbox state clear"))
          : Optional.empty();
    }

    @Override
    public boolean chargesRequestIds() {
      return false;
    }
  }

  static class Level3 extends Level4 {
    @Override
    public boolean enforcesQuotas() {
      return false;
    }
  }

  static class Level2 extends Level3 {
    @Override
    public boolean expiresEarly(int count, int max) {
      return true;
    }
  }

  static final class Level1 extends Level2 {
    @Override
    public boolean expiresEarly(int count, int max) {
      return false;
    }
  }
}
