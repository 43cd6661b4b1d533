package dev.signalbox.server.service.run;

import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Carryover;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.rpc.ApiErrors;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Finds the scheduled window that a run's {@code window_date} stands for. */
final class DatedWindows {
  private static final String DATE = "window_date";
  private static final Pattern BOUND = Pattern.compile("window_(start|end)");
  private static final long SHORTEST_DAY_MS = Duration.ofHours(23).toMillis();
  private static final long LONGEST_DAY_MS = Duration.ofHours(25).toMillis();

  /** How far from the expected time to search, nearest first. Months differ in length. */
  private static final List<Duration> SEARCHED = List.of(Duration.ofDays(2), Duration.ofDays(100));

  private static final int TICKS_MAX = 10_000;

  private DatedWindows() {}

  /**
   * Adds the rest of the window only if the job requires it, because other jobs may rely on those
   * parameters being unset. Warns if the run may then cover less than a scheduled one.
   */
  static Submission addTo(Submission asked, Schedule schedule) {
    String date = asked.params().get(DATE);
    if (date == null
        || ValueNames.OF_SCHEDULE.stream().filter(asked.effectiveValues()::has).count() > 1) {
      return asked;
    }
    OptionalLong dayMs = Times.parse(date, ZoneId.of(schedule.timezone()));
    if (Times.isDay(date) && dayMs.isPresent()) {
      return addTo(asked, schedule, date, dayMs.getAsLong());
    }
    String why = Quoting.quote(date) + " is not a date such as 2026-01-31";
    if (requiresBounds(asked.spec())) {
      throw ApiErrors.badSpec(List.of(new SpecCheck.Problem("params." + DATE, why)));
    }
    return warned(asked, DATE + " " + why);
  }

  private static Submission addTo(Submission asked, Schedule schedule, String date, long dayMs) {
    ScheduleTimes times = new ScheduleTimes(schedule.withoutStart());
    Tick before = times.latest(dayMs);
    long expectedMs = dayMs + before.timeMs() - before.fromMs();
    Optional<Tick> found =
        SEARCHED.stream()
            .filter(_ -> lengthMs(before) >= SHORTEST_DAY_MS)
            .map(Duration::toMillis)
            .flatMap(ms -> times.between(expectedMs - ms, expectedMs + ms, TICKS_MAX).stream())
            .filter(tick -> date.equals(tick.params().get(DATE)))
            .findFirst();
    boolean required = requiresBounds(asked.spec());
    if (required && found.isPresent()) {
      return with(asked, found.get().params());
    }
    Submission oneDay = required ? withWholeDay(asked, dayMs, schedule) : asked;
    if (lengthMs(found.orElse(before)) > LONGEST_DAY_MS) {
      Tick around =
          found
              .or(
                  () ->
                      times.between(before.timeMs(), expectedMs, TICKS_MAX).reversed().stream()
                          .filter(tick -> tick.fromMs() <= dayMs)
                          .findFirst())
              .orElse(before);
      return warned(
          oneDay,
          "this run covers only %s, but the job's windows are longer; for the one that starts on %s, use -p tick=%s instead"
              .formatted(date, around.params().get(DATE), around.text()));
    }
    if (required || usesOnlyTheDate(asked.spec())) {
      return oneDay;
    }
    return warned(
        oneDay,
        "window_start and window_end are not set; if a task reads them, "
            + found.map(tick -> "use -p tick=" + tick.text() + " instead").orElse("give them too"));
  }

  private static boolean requiresBounds(JobSpec job) {
    return JobParameters.required(job).stream()
            .anyMatch(name -> ValueNames.OF_SCHEDULE.contains(name) && !name.equals(DATE))
        || job.allTasks().stream()
            .anyMatch(
                task ->
                    task.action() instanceof Action.Database action
                        && action.target().mode() == CopySpec.Mode.WINDOW);
  }

  /** Programs and SQL also get parameters without a reference, so this only spares a warning. */
  private static boolean usesOnlyTheDate(JobSpec job) {
    return JobParameters.required(job).contains(DATE)
        && job.allTasks().stream()
            .noneMatch(task -> BOUND.matcher(task.action().toString()).find());
  }

  private static Submission warned(Submission run, String warning) {
    return RunMetadata.withCarryover(
        run, Carryover.onlyWarnings(List.of(WarningCode.RUN_WINDOW.of(warning))));
  }

  /** No scheduled time belongs to this window, so the run gets no {@code tick}. */
  private static Submission withWholeDay(Submission asked, long dayMs, Schedule schedule) {
    ZonedDateTime start = Instant.ofEpochMilli(dayMs).atZone(ZoneId.of(schedule.timezone()));
    DateTimeFormatter format = DateTimeFormatter.ISO_OFFSET_DATE_TIME;
    return with(
        asked,
        Map.of(
            "window_start", format.format(start), "window_end", format.format(start.plusDays(1))));
  }

  private static Submission with(Submission asked, Map<String, String> params) {
    return asked.withValues(asked.values().with(Values.of(params)));
  }

  private static long lengthMs(Tick tick) {
    return tick.toMs() - tick.fromMs();
  }
}
