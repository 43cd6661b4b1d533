package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.PartIndex;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.BackfillRange;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.DataWindow.Range;
import dev.signalbox.core.schedule.Tick;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the windows that a job may not have run. It looks only where the recorded coverage has
 * gaps, so its cost follows the gaps, and not the job's age.
 */
final class GapSearch {
  private final DatasetFacts state;
  private final RegisteredJob job;
  private final ComingWrites coming;
  private final RepairPlan.Times times;
  private final BackfillRange due;
  private final DatasetCondition trigger;

  /** How far a window can reach before or after its scheduled time. */
  private final long reachMs;

  /** The times that the due windows can touch. */
  private final Range searched;

  /** {@code due} limits the windows' scheduled times. */
  GapSearch(
      DatasetFacts state,
      RegisteredJob job,
      ComingWrites coming,
      RepairPlan.Times times,
      BackfillRange due) {
    this.state = state;
    this.job = job;
    this.coming = coming;
    this.times = times;
    this.due = due;
    this.trigger = job.schedule().datasets().trigger();
    this.reachMs =
        samples()
            .mapToLong(
                tick -> Math.abs(tick.timeMs() - tick.toMs()) + 2 * (tick.toMs() - tick.fromMs()))
            .max()
            .orElse(0);
    this.searched = new Range(due.fromMs() - reachMs, Range.ALL.to());
  }

  private Stream<Tick> samples() {
    Rollup rollup = job.schedule().datasets().rollup();
    if (!job.schedule().isNone()) {
      return times.between(job.schedule(), due).limit(1);
    }
    return rollup != null
        ? Stream.of(DataWindow.at(rollup, due.fromMs()).tick())
        : trigger.datasets().stream()
            .flatMap(name -> state.datasets().coverage(name).series().stream())
            .map(series -> series.first().tick());
  }

  /** The input's keys that may need a run. Keys that left before the searched time need none. */
  Stream<String> keys(String input) {
    PartIndex index = state.datasets().parts();
    // No key has a line break, so this one sees only the data that counts for all keys.
    boolean allCount =
        !job.schedule().isNone()
            || state.datasets().coverage(input).wholeMs() > 0
            || !withInputs("\n")
                .within(TimeSet.of(searched.from(), searched.to()))
                .ranges()
                .isEmpty();
    return allCount
        ? index.keys(input)
        : Stream.concat(
            index.keys(
                input,
                new DataWindow(new Tick(PartStates.ALL_TIME.tick().toMs(), searched.from(), 0))),
            state.datasets().waitingInboxes(job.name(), "").map(Inbox::key));
  }

  /** The key's windows in the gaps from {@code firstMs} on. A window can come more than once. */
  Stream<DataWindow> windows(String key, long firstMs) {
    TimeSet wanted =
        job.schedule().isNone() ? withInputs(key) : TimeSet.of(firstMs, Range.ALL.to());
    wanted = wanted.within(TimeSet.of(searched.from(), searched.to()));
    if (wanted.ranges().isEmpty()) {
      return Stream.empty();
    }
    return wanted.minus(done(key)).ranges().stream()
        .flatMap(
            gap ->
                ticksNear(gap, key)
                    .filter(tick -> tick.toMs() > gap.from() && tick.fromMs() < gap.to()))
        .flatMap(tick -> DataWindow.of(tick).stream());
  }

  private Stream<Tick> ticksNear(Range gap, String key) {
    state.checkpoint();
    long fromMs = Math.max(due.fromMs(), gap.from() - reachMs);
    if (!job.schedule().isNone()) {
      return times
          .between(job.schedule(), new BackfillRange(fromMs, due.toMs()))
          .takeWhile(tick -> tick.fromMs() < gap.to());
    }
    long toMs = Math.min(due.toMs(), gap.to() + reachMs);
    List<Tick> planned =
        Stream.concat(
                beforeFirstCopy(fromMs, toMs),
                trigger.datasets().stream()
                    .filter(name -> !state.lineage().kindOf(name).catchesUp())
                    .flatMap(name -> coming.near(name, key, gap))
                    .map(DataWindow::tick))
            .distinct()
            .toList();
    return Stream.iterate(
            page(fromMs, toMs, planned),
            page -> !page.isEmpty(),
            page -> {
              long nextMs = page.getLast().timeMs() + 1;
              return page.size() < BackfillOrder.TICKS_MAX
                  ? List.of()
                  : page(nextMs, toMs, planned.stream().filter(t -> t.timeMs() >= nextMs).toList());
            })
        .flatMap(List::stream);
  }

  private Stream<Tick> beforeFirstCopy(long fromMs, long toMs) {
    long lastMs =
        trigger.datasets().stream()
            .flatMap(name -> Replicas.firstWindow(state, name).stream())
            .mapToLong(first -> Math.min(toMs, first.tick().timeMs() - 1))
            .min()
            .orElse(Long.MIN_VALUE);
    return TriggerWindows.sources(state.lineage(), job).stream()
        .filter(_ -> fromMs <= lastMs)
        .flatMap(schedule -> times.between(schedule, new BackfillRange(fromMs, lastMs)))
        .limit(2L * RepairPlan.UNRUN_MAX);
  }

  private List<Tick> page(long fromMs, long toMs, List<Tick> planned) {
    List<Tick> ticks = TriggerWindows.between(state, job, new BackfillRange(fromMs, toMs), planned);
    return ticks.subList(0, Math.min(ticks.size(), BackfillOrder.TICKS_MAX));
  }

  /** The times for which the key certainly needs no further run. */
  private TimeSet done(String key) {
    Set<String> outputs = state.lineage().declaredOutputsOf(job.name());
    boolean tracked = Versions.isTracked(state, job);
    TimeSet written = (tracked && outputs.isEmpty()) ? TimeSet.NONE : TimeSet.ALL;
    for (String dataset : outputs) {
      Coverage own =
          (key.isEmpty() && state.lineage().requiredWriters(dataset).size() < 2)
              ? state.datasets().coverage(dataset)
              : state
                  .datasets()
                  .parts()
                  .share(dataset, key, job.name())
                  .map(Parts::coverage)
                  .orElse(Coverage.NONE);
      written = written.within(covered(dataset, own));
    }
    return tracked
        ? written.plus(
            TimeSet.of(state.datasets().parts().runs(job.name(), key).coverage(), searched))
        : written;
  }

  private TimeSet covered(String dataset, Coverage coverage) {
    long caughtUpMs =
        state.lineage().kindOf(dataset).catchesUp() ? coverage.endBeforeMs(Long.MAX_VALUE) : 0;
    long untilMs = Math.max(caughtUpMs, coverage.wholeMs() - reachMs);
    return TimeSet.of(coverage, searched).plus(TimeSet.of(searched.from(), untilMs));
  }

  /** The times for which the trigger's datasets have, or will have, the key's data. */
  private TimeSet withInputs(String key) {
    Stream<DataWindow> waiting =
        state
            .datasets()
            .inbox(job.name(), key)
            .entries()
            .all()
            .withWindow()
            .flatMap(entry -> Stream.ofNullable(entry.window()));
    return withInputs(trigger, key).plus(TimeSet.of(waiting.map(window -> window.range(1))));
  }

  private TimeSet withInputs(DatasetCondition need, String key) {
    String dataset = need.dataset();
    if (dataset.isEmpty()) {
      Stream<TimeSet> parts = need.parts().stream().map(part -> withInputs(part, key));
      return need.all()
          ? parts.reduce(TimeSet.ALL, TimeSet::within)
          : parts.reduce(TimeSet.NONE, TimeSet::plus);
    }
    List<Coverage> seen = Completeness.coverages(state, dataset, key);
    if (state.lineage().kindOf(dataset).catchesUp()
        || seen.stream().anyMatch(each -> each.wholeMs() > 0)
        || Completeness.offTimes(state, dataset).stream().anyMatch(off -> !off.spans().isEmpty())) {
      // Such a dataset can be complete for times outside its windows.
      return TimeSet.ALL;
    }
    TimeSet planned =
        TimeSet.of(
            coming
                .of(dataset, key)
                .flatMap(item -> Stream.ofNullable(item.window()))
                .map(window -> window.range(1)));
    return seen.stream().map(each -> TimeSet.of(each, searched)).reduce(planned, TimeSet::plus);
  }
}
