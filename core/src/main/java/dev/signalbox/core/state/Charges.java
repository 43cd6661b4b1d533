package dev.signalbox.core.state;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.core.setting.SettingsChanged;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Supplies the state budget's limits, and accounts for the memory of the state's immutable parts.
 * The mutable parts do their own accounting.
 */
record Charges(State state) implements StateBudget.Limits {
  private static final long FAILURE_BYTES = 400;

  @Override
  public long clusterBytes() {
    return state.readyQueues().heaps().smallestBytes();
  }

  @Override
  public long policyBytes(String namespace) {
    return state.readyQueues().quotas().access().quota(namespace).stateBytesMax();
  }

  @Override
  public long overheadBytes() {
    return FAILURE_BYTES * state.alerts().failingCount() + state.lineageOutbox().bytes();
  }

  /** Each of these methods is called before the state changes. */
  void jobs(List<RegisteredJob> changed, List<String> gone) {
    JobRegistry before = state.jobs();
    gone.forEach(name -> before.get(name).ifPresent(old -> job(old, -1)));
    for (RegisteredJob job : changed) {
      before.get(job.name()).ifPresent(old -> job(old, -1));
      job(job, 1);
    }
  }

  private void job(RegisteredJob job, int sign) {
    state.budget().charge(job.name(), StateKind.JOBS, sign * job.heapBytes(), sign);
  }

  /** Returns the settings after the change. An event can name one record twice. */
  Settings settings(SettingsChanged change) {
    Settings before = state.settings();
    Settings after = before.changed(change.removed(), change.added());
    Set<String> seen = new TreeSet<>();
    Stream.concat(change.removed().stream(), change.added().stream())
        .filter(each -> seen.add(each.kind().tag() + " " + each.key()))
        .forEach(
            each -> {
              before.get(each.kind(), each.key()).ifPresent(old -> setting(old, -1));
              after.get(each.kind(), each.key()).ifPresent(next -> setting(next, 1));
            });
    return state.level().has(Feature.SETTINGS_VERSIONS)
        ? after.withVersion(before.version() + 1)
        : after;
  }

  private void setting(Setting setting, int sign) {
    state
        .budget()
        .chargeNamespace(setting.owner(), StateKind.TOKENS, sign * Settings.RECORD_BYTES, sign);
  }

  /** Returns the values with this one stored or removed. */
  SharedValues value(SharedValue value, boolean removed) {
    SharedValues before = state.values();
    Optional<SharedValue> old = before.get(value.kind(), value.name());
    long bytes = (removed ? 0 : value.bytes()) - old.map(SharedValue::bytes).orElse(0L);
    int added = (removed ? 0 : 1) - (old.isPresent() ? 1 : 0);
    boolean counts = value.kind() != SharedValue.Kind.RETIRED_SECRET;
    state.budget().charge(value.name(), StateKind.VALUES, bytes, counts ? added : 0);
    return removed ? before.without(value.kind(), value.name()) : before.with(value);
  }

  /** Recomputes the charge for all backfills (a few hundred at most), and returns the argument. */
  Backfills backfills(Backfills after) {
    if (!after.equals(state.backfills())) {
      backfills(state.backfills(), -1);
      backfills(after, 1);
    }
    return after;
  }

  private void backfills(Backfills all, int sign) {
    all.all()
        .forEach(
            each ->
                state
                    .budget()
                    .charge(each.job(), StateKind.BACKFILLS, sign * each.order().bytes(), sign));
  }
}
