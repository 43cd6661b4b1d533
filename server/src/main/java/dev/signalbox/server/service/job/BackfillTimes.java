package dev.signalbox.server.service.job;

import com.google.common.base.Suppliers;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.service.job.LastRuns.LastRun;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Chooses the scheduled times of a backfill, and describes them with their last outcomes. */
final class BackfillTimes {
  private static final List<String> FILTERS = List.of("missing", "failed");

  private final RegisteredJob job;
  private final DeletedRuns deleted;
  private final List<Tick> ticks;
  private final List<String> only;
  private final Supplier<LastRuns> last;

  BackfillTimes(
      RegisteredJob job,
      List<Tick> ticks,
      List<String> only,
      RunHistory history,
      DatasetFacts facts) {
    for (String filter : only) {
      if (!FILTERS.contains(filter)) {
        throw ApiErrors.badRequest(
            "only: " + Quoting.quote(filter) + " is neither missing nor failed");
      }
    }
    this.job = job;
    this.deleted = new DeletedRuns(facts, job);
    this.ticks = ticks;
    this.only = only;
    last =
        Suppliers.memoize(() -> new LastRuns(history, job.name(), job.schedule().window(), ticks));
  }

  List<Tick> chosen() {
    if (only.isEmpty()) {
      return ticks;
    }
    Set<Tick> failed = only.contains("failed") ? failed() : Set.of();
    boolean missing = only.contains("missing");
    return ticks.stream()
        .filter(
            tick ->
                deletedState(tick)
                    // A deleted failure also counts as missing, as in release 0.6.
                    .map(state -> state == RunState.FAILED)
                    .orElseGet(
                        () -> failed.contains(tick) || (missing && last.get().of(tick).isEmpty())))
        .toList();
  }

  private Optional<RunState> deletedState(Tick tick) {
    return (job.keys().isNone() && last.get().mayBeDeleted(tick))
        ? deleted.state(tick)
        : Optional.empty();
  }

  /** Empty unless {@code only} may misjudge a time. Runs before {@code keptFromMs} have expired. */
  String retentionWarning(long keptFromMs) {
    var first = job.versions().getFirst();
    boolean keepsAll =
        first.number() == 1 && first.timeMs() > keptFromMs && job.metadata().retention().isNone();
    if (only.isEmpty() || keepsAll) {
      return "";
    }
    List<Tick> unknown =
        ticks.stream()
            .filter(tick -> last.get().mayBeDeleted(tick) && !deleted.knows(tick))
            .toList();
    return unknown.stream()
        .max(Comparator.comparingLong(Tick::timeMs))
        .map(
            latest ->
                "retention may have deleted the runs of %d of these times, up to %s; they count as missing, even if they have succeeded or failed"
                    .formatted(unknown.size(), latest.text()))
        .orElse("");
  }

  /** One time per failed run: its own, or else the latest with the same data window. */
  private Set<Tick> failed() {
    Map<LastRun, Tick> repeats = new HashMap<>();
    for (Tick tick : ticks.stream().sorted(Comparator.comparingLong(Tick::timeMs)).toList()) {
      last.get()
          .of(tick)
          .filter(LastRun::failed)
          .ifPresent(
              run ->
                  repeats.merge(
                      run, tick, (old, next) -> old.timeMs() == run.tickMs() ? old : next));
    }
    return Set.copyOf(repeats.values());
  }

  /** The response of a dry run. */
  Backfill.Builder preview() {
    Backfill.Builder preview = Backfill.newBuilder().setJob(job.name());
    Set<Tick> chosen = Set.copyOf(chosen());
    for (Tick tick : ticks) {
      var message = BackfillService.message(tick).toBuilder();
      last.get()
          .of(tick)
          .ifPresent(
              run -> message.setLastRun(run.id().toString()).setLastState(run.state().name()));
      deletedState(tick).ifPresent(state -> message.setLastState(state.name()));
      if (chosen.contains(tick)) {
        preview.addWaiting(message);
      } else {
        preview.addExcluded(message);
      }
    }
    return preview.setRuns(preview.getWaitingCount());
  }
}
