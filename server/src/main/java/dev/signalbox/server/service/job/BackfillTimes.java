package dev.signalbox.server.service.job;

import com.google.common.base.Suppliers;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.service.common.LaterRuns;
import dev.signalbox.server.service.common.LaterRuns.Work;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Chooses the scheduled times of a backfill, and describes them with their last outcomes. */
final class BackfillTimes {
  private static final List<String> FILTERS = List.of("missing", "failed");

  /** A run can be created before its time, when it is named by hand or a clock is ahead. */
  private static final long EARLY_MS_MAX = 86_400_000;

  private final List<Tick> ticks;
  private final List<String> only;
  private final Supplier<Map<Long, Work>> last;

  BackfillTimes(String job, List<Tick> ticks, List<String> only, LaterRuns runs) {
    for (String filter : only) {
      if (!FILTERS.contains(filter)) {
        throw ApiErrors.badRequest(
            "only: " + Quoting.quote(filter) + " is neither missing nor failed");
      }
    }
    this.ticks = ticks;
    this.only = only;
    long firstMs = ticks.stream().mapToLong(Tick::timeMs).min().orElseThrow();
    last = Suppliers.memoize(() -> runs.lastByTick(job, firstMs - EARLY_MS_MAX));
  }

  List<Tick> chosen() {
    return ticks.stream().filter(this::isChosen).toList();
  }

  private boolean isChosen(Tick tick) {
    if (only.isEmpty()) {
      return true;
    }
    Work run = last.get().get(tick.timeMs());
    return run == null
        ? only.contains("missing")
        : only.contains("failed") && run.state().terminal() && run.state() != RunState.SUCCEEDED;
  }

  /** The response of a dry run. */
  Backfill.Builder preview(String job) {
    Backfill.Builder preview = Backfill.newBuilder().setJob(job);
    for (Tick tick : ticks) {
      var message = BackfillService.message(tick).toBuilder();
      Work run = last.get().get(tick.timeMs());
      if (run != null) {
        message.setLastRun(run.id().toString()).setLastState(run.state().name());
      }
      if (isChosen(tick)) {
        preview.addWaiting(message);
      } else {
        preview.addExcluded(message);
      }
    }
    return preview.setRuns(preview.getWaitingCount());
  }
}
