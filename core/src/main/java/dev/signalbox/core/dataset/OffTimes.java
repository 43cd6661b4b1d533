package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The times that a producer's schedule has no window for, such as weekends. The leader computes
 * them around the windows that the job has updated, because {@code core} does not evaluate cron.
 *
 * @param name the job's name
 * @param unitMs the precision with which the job's windows are compared
 * @param fromMs where the search started
 * @param knownMs how far the search has come
 * @param wantedMs the time that the search must pass
 * @param spans sorted, without overlaps
 */
public record OffTimes(
    String name, long unitMs, long fromMs, long knownMs, long wantedMs, List<DataWindow> spans)
    implements DatasetRecord {
  static final int KIND = 7;

  /** The most skipped periods stored per job. Above this, the earliest are dropped. */
  static final int SPANS_MAX = 2_000;

  /** How far back, in windows, the first search for a schedule's skipped periods reaches. */
  private static final int EARLIER_WINDOWS_MAX = 2_000;

  public OffTimes {
    spans = List.copyOf(spans);
  }

  public boolean isIncomplete() {
    return knownMs <= wantedMs;
  }

  /** Extends the search for skipped periods to the window that this job has just updated. */
  public static void updated(
      Step<? extends DatasetView> step,
      RegisteredJob job,
      String dataset,
      @Nullable DataWindow window) {
    if (window == null || !canHaveAny(job.schedule())) {
      return;
    }
    long startMs = window.tick().fromMs();
    OffTimes old = step.state().datasets().offTimes(job.name()).orElse(null);
    OffTimes next;
    if (old == null) {
      long firstMs =
          step.state().datasets().coverage(dataset).first().orElse(window).tick().fromMs();
      long fromMs = Math.max(firstMs, startMs - EARLIER_WINDOWS_MAX * window.lengthMs()) - 1;
      next =
          new OffTimes(
              job.name(), window.unitMs(), fromMs, fromMs, window.tick().toMs(), List.of());
    } else if (startMs <= old.fromMs) {
      // The window precedes the searched time range, so the search must restart earlier. At least
      // double the range, or a backfill that runs newest first would restart it for every window.
      long fromMs = Math.min(startMs - 1, 2 * old.fromMs - old.wantedMs);
      next = new OffTimes(old.name, old.unitMs, fromMs, fromMs, old.wantedMs, old.spans);
    } else if (window.tick().toMs() >= old.knownMs) {
      long wantedMs = Math.max(old.wantedMs, window.tick().toMs());
      next = new OffTimes(old.name, old.unitMs, old.fromMs, old.knownMs, wantedMs, old.spans);
    } else {
      return;
    }
    DatasetsChanged.store(step, next);
  }

  /** Default windows leave no gaps, because each starts at the previous scheduled time. */
  private static boolean canHaveAny(Schedule schedule) {
    return !schedule.isNone() && schedule.window().model() != Window.Model.TICKS;
  }

  OffTimes named(String job) {
    return new OffTimes(job, unitMs, fromMs, knownMs, wantedMs, spans);
  }

  /** Restarts the search for skipped periods after the schedule has changed. */
  void rescheduled(Step<? extends DatasetView> step, Schedule schedule) {
    if (canHaveAny(schedule)) {
      DatasetsChanged.store(step, new OffTimes(name, unitMs, fromMs, fromMs, wantedMs, List.of()));
    } else {
      DatasetsChanged.remove(step, this);
    }
  }

  /** Stores the periods that the leader found, unless the job or search has changed since. */
  public static void found(Step<? extends DatasetView> step, DatasetRequest.RecordOffTimes found) {
    DatasetView state = step.state();
    OffTimes old = state.datasets().offTimes(found.job()).orElse(null);
    if (old == null
        || old.knownMs != found.afterMs()
        || state.jobs().get(found.job()).orElseThrow().latest().number() != found.version()) {
      return;
    }
    List<DataWindow> all =
        Stream.concat(old.spans.stream(), found.spans().stream())
            .distinct()
            .sorted(DataWindow.ORDER)
            .toList();
    DatasetsChanged.store(
        step,
        new OffTimes(
            old.name,
            old.unitMs,
            old.fromMs,
            found.untilMs(),
            old.wantedMs,
            all.subList(Math.max(0, all.size() - SPANS_MAX), all.size())));
  }

  /** The first time at or after {@code position} that any schedule covers, in {@code unitMs}. */
  static long skip(List<OffTimes> schedules, long position, long unitMs) {
    return schedules.isEmpty()
        ? position
        : schedules.stream().mapToLong(each -> each.skip(position, unitMs)).min().orElseThrow();
  }

  private long skip(long position, long comparedUnitMs) {
    if (comparedUnitMs != 1 && comparedUnitMs != unitMs) {
      return position;
    }
    int low = 0;
    int high = spans.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (spans.get(middle).range(comparedUnitMs).from() <= position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? position : Math.max(position, spans.get(low - 1).range(comparedUnitMs).to());
  }

  void write(ByteWriter out) {
    out.u8(KIND).string(name).varint(unitMs).zigzag(fromMs).zigzag(knownMs).zigzag(wantedMs);
    out.list(spans, DataWindow::write);
  }

  static OffTimes read(ByteReader in) {
    return new OffTimes(
        in.string(),
        in.varint(),
        in.zigzag(),
        in.zigzag(),
        in.zigzag(),
        in.list(DataWindow::readPresent));
  }
}
