package dev.signalbox.server.service.job;

import dev.signalbox.core.dataset.TriggerWindows;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.BackfillRange;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.text.Times;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives scheduled times for a dataset-triggered job from its datasets' time windows. */
public record TriggerTimes(State state, RegisteredJob job) {
  /** How far past a requested time to search for a data window, shortest span first. */
  private static final List<Duration> SEARCHED = List.of(Duration.ofDays(2), Duration.ofDays(400));

  /** The time zone of the first upstream schedule, or UTC if there is none. */
  ZoneId zone() {
    Rollup rollup = job.schedule().datasets().rollup();
    if (rollup != null) {
      return ZoneId.of(rollup.timezone());
    }
    return TriggerWindows.sources(state.lineage(), job).stream()
        .findFirst()
        .map(source -> ZoneId.of(source.timezone()))
        .orElse(ZoneId.of("UTC"));
  }

  /** The times in the range. A list longer than {@link BackfillOrder#TICKS_MAX} is incomplete. */
  List<Tick> between(BackfillRange range) {
    List<Tick> planned =
        TriggerWindows.sources(state.lineage(), job).stream()
            .flatMap(
                source ->
                    new ScheduleTimes(source.withoutStart())
                            .between(range.fromMs(), range.toMs(), BackfillOrder.TICKS_MAX + 1)
                            .stream())
            .toList();
    return TriggerWindows.between(state, job, range, planned);
  }

  /** The window for the parameter "tick" or "window_date", if only one of them is set. */
  public Optional<Tick> named(Map<String, String> params) {
    String date = params.get("window_date");
    String text = date == null ? params.get("tick") : date;
    if (text == null
        || !TriggerWindows.applyTo(job.schedule())
        || ValueNames.OF_SCHEDULE.stream().filter(params::containsKey).count() > 1) {
      return Optional.empty();
    }
    Stream<Tick> later =
        Times.parse(text, zone()).stream()
            .boxed()
            .flatMap(
                fromMs ->
                    SEARCHED.stream()
                        .map(span -> new BackfillRange(fromMs, fromMs + span.toMillis())))
            .flatMap(range -> between(range).stream());
    if (date == null) {
      // If no upstream job has a schedule, the next known window may be far in the future. Accept
      // it only if it starts less than a day after the requested time.
      long namedMs = Times.parse(text, zone()).orElse(0);
      return later
          .findFirst()
          .filter(tick -> tick.fromMs() < namedMs + Duration.ofDays(1).toMillis());
    }
    return later
        .filter(tick -> date.equals(tick.params().get("window_date")))
        .findFirst()
        .filter(tick -> tick.toMs() - tick.fromMs() >= Duration.ofHours(23).toMillis())
        .or(() -> Optional.of(date).filter(Times::isDay).flatMap(this::wholeDay));
  }

  private Optional<Tick> wholeDay(String date) {
    return Times.parse(date, zone()).stream()
        .mapToObj(ms -> Instant.ofEpochMilli(ms).atZone(zone()))
        .flatMap(
            start ->
                DataWindow.parse(
                    start.toOffsetDateTime().toString(),
                    start.plusDays(1).toOffsetDateTime().toString())
                    .stream())
        .map(DataWindow::tick)
        .findFirst();
  }
}
