package dev.signalbox.sim.readiness;

import dev.signalbox.core.registry.Schedule;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.sim.world.Violation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of the data that tasks have written, and of its sources. Queries search the full history.
 */
final class DataModel {
  /** Identifies the data that a producer job writes for one scheduled time. */
  record Source(String job, String tick) {}

  /**
   * One write of a dataset.
   *
   * @param versions the version of each source that it has been computed from
   * @param triggers false for a backfill without its downstream jobs
   */
  record Write(
      String dataset, Span span, Map<Source, Long> versions, boolean complete, boolean triggers) {}

  private final Map<String, GraphNode> producerOf = new TreeMap<>();
  private final Map<String, List<Span>> scheduled = new TreeMap<>();
  private final List<Write> writes = new ArrayList<>();
  private final Map<Source, Long> latest = new LinkedHashMap<>();

  /** Sources that the user has rewritten without triggering downstream jobs. */
  private final Set<Source> notPassedOn = new LinkedHashSet<>();

  void add(GraphNode job, Schedule schedule) {
    job.outputs().forEach(output -> producerOf.put(output, job));
    if (job.kind() == GraphNode.Kind.PRODUCER) {
      long fromMs = Instant.parse("2027-02-20T00:00:00Z").toEpochMilli();
      long toMs = Instant.parse("2027-05-01T00:00:00Z").toEpochMilli();
      scheduled.put(
          job.name(),
          new ScheduleTimes(schedule.withoutStart())
              .between(fromMs, toMs, 1_000).stream().map(tick -> Span.of(tick.params())).toList());
    }
  }

  void write(Write write, @Nullable Source own) {
    writes.add(write);
    if (own != null) {
      latest.putAll(write.versions());
      if (!write.triggers()) {
        notPassedOn.add(own);
      }
    }
  }

  /** Returns the dataset's latest write for each time window. */
  List<Write> current(String dataset) {
    Map<List<Long>, Write> current = new LinkedHashMap<>();
    writes.stream()
        .filter(write -> write.dataset().equals(dataset))
        .forEach(write -> current.put(write.span().key(), write));
    return List.copyOf(current.values());
  }

  /** Returns the latest writes to the input datasets that overlap the time window. */
  List<Write> read(List<String> inputs, Span span) {
    return inputs.stream()
        .flatMap(input -> current(input).stream())
        .filter(write -> span.overlaps(write.span()))
        .toList();
  }

  /** Whether the dataset has data for each day or hour of the span that a producer should write. */
  boolean covers(String dataset, Span span) {
    List<Span> written =
        writes.stream()
            .filter(write -> write.complete() && write.dataset().equals(dataset))
            .map(Write::span)
            .toList();
    List<Span> expected =
        sourcesOf(dataset)
            .flatMap(job -> Objects.requireNonNull(scheduled.get(job)).stream())
            .toList();
    boolean byDays =
        span.isDays()
            && span.days()
                .allMatch(
                    day ->
                        written.stream().anyMatch(each -> each.hasDay(day))
                            || expected.stream()
                                .allMatch(each -> each.isDays() && !each.hasDay(day)));
    return byDays
        || span.hours()
            .allMatch(
                hour ->
                    written.stream().anyMatch(each -> each.hasHour(hour))
                        || expected.stream().noneMatch(each -> each.hasHour(hour)));
  }

  private Stream<String> sourcesOf(String dataset) {
    GraphNode job = Objects.requireNonNull(producerOf.get(dataset));
    return job.inputs().isEmpty()
        ? Stream.of(job.name())
        : job.inputs().stream().flatMap(this::sourcesOf);
  }

  /** Throws unless the inputs are complete for the window, and all from the latest source data. */
  void checkRead(String reader, List<String> inputs, Span span) {
    for (String input : inputs) {
      Violation.unless(covers(input, span), "incomplete: %s reads %s for %s", reader, input, span);
    }
    for (Write write : read(inputs, span)) {
      Violation.unless(write.complete(), "half-written: %s for %s reads %s", reader, span, write);
      for (Source source : write.versions().keySet()) {
        boolean current = Objects.equals(write.versions().get(source), latest.get(source));
        Violation.unless(
            current || notPassedOn.contains(source),
            "mixed: %s reads %s, with an old %s",
            reader,
            write,
            source);
      }
    }
  }
}
