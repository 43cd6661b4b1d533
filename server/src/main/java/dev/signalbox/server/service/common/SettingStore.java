package dev.signalbox.server.service.common;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Changes the cluster's settings by compare-and-set. */
public record SettingStore(ReplicatedState replica, Proposals proposals) {
  private static final int TRIES_MAX = 5;

  /**
   * Changes one record, and returns its new value once this server has applied it. Blocks.
   *
   * @param change from the present value to the new one, with empty for none; may be called again
   */
  public <T extends Setting> Optional<T> update(
      Setting.Kind<T> kind, String key, UnaryOperator<Optional<T>> change) {
    return update(kind, key, change, command -> command);
  }

  /** {@code guard} sees each try before it is proposed. It may throw, or add a condition. */
  public <T extends Setting> Optional<T> update(
      Setting.Kind<T> kind,
      String key,
      UnaryOperator<Optional<T>> change,
      Function<ChangeSettings, Command> guard) {
    for (int tries = 1; ; tries++) {
      boolean fresh = replica.barrier().await();
      Optional<T> before = replica.state().settings().get(kind, key);
      Optional<T> after = change.apply(before);
      if (after.equals(before) && fresh) {
        return after;
      }
      Decision decision =
          proposals
              .propose(guard.apply(new ChangeSettings(list(before), list(after))))
              .toCompletableFuture()
              .join();
      if (!(decision instanceof Decision.Rejected rejected)) {
        replica.barrier().await();
        return after;
      }
      if (rejected.reason() != Decision.Reason.AUTH_CHANGED || tries == TRIES_MAX) {
        throw ApiErrors.rejected(rejected);
      }
    }
  }

  private static List<Setting> list(Optional<? extends Setting> record) {
    return record.isPresent() ? List.of(record.get()) : List.of();
  }
}
