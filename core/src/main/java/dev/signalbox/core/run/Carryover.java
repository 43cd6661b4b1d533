package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a retry takes from earlier runs besides their results, which are in {@link Reuse}.
 *
 * @param base the run that it continues; null if it is not a retry
 * @param runs the original run and its retries so far, oldest first. Values that they stored do not
 *     count as newer than this run's
 * @param states each task's stored values, such as watermarks, by {@link StateKey#slots}
 * @param overtaken the keys of stored values that an unrelated run has changed since the original
 *     run. The retry updates one only if it has read the current values
 * @param held the keys of stored values that the retry never updates
 * @param raised the run's warnings, which every kind of run stores here
 */
public record Carryover(
    @Nullable RunId base,
    List<RunId> runs,
    Map<String, Start> states,
    List<String> overtaken,
    List<String> held,
    List<Warning> raised) {
  public static final Carryover NONE = onlyWarnings(List.of());

  /**
   * The stored values, such as a watermark, of a task that ran in an earlier run.
   *
   * @param first the values that the task originally started from
   * @param next the values that it reads in this run; null for the latest ones
   */
  public record Start(Values first, @Nullable Values next) {}

  public Carryover {
    runs = List.copyOf(runs);
    states = Collections.unmodifiableMap(new TreeMap<>(states));
    overtaken = List.copyOf(overtaken);
    held = List.copyOf(held);
    raised = List.copyOf(raised);
  }

  public static Carryover onlyWarnings(List<Warning> warnings) {
    return new Carryover(null, List.of(), Map.of(), List.of(), List.of(), warnings);
  }

  /** Warnings are compared without their codes, which older feature levels do not store. */
  public Carryover withWarning(Warning warning) {
    Set<String> seen = new TreeSet<>();
    List<Warning> all = new ArrayList<>(raised);
    all.add(warning);
    return with(all.stream().filter(each -> seen.add(each.describe())).toList());
  }

  Carryover with(List<Warning> warnings) {
    return new Carryover(base, runs, states, overtaken, held, warnings);
  }

  /** The warnings as texts. */
  public List<String> warnings() {
    return raised.stream().map(Warning::describe).toList();
  }

  public List<Warning> ofWholeRun() {
    return raised.stream().filter(each -> each.task().isEmpty()).toList();
  }

  /** What {@link #write} leaves out of the warnings, a line for each; empty if there is nothing. */
  String codes() {
    return raised.stream().allMatch(each -> each.code().equals(WarningCode.RUN_UNCODED.id()))
        ? ""
        : raised.stream()
            .map(each -> each.code() + " " + each.more() + " " + each.task())
            .collect(Collectors.joining("\n"));
  }

  Carryover withCodes(String codes) {
    List<String> lines = codes.lines().toList();
    List<Warning> coded = new ArrayList<>();
    for (int i = 0; i < raised.size(); i++) {
      String text = raised.get(i).text();
      String[] parts = i < lines.size() ? lines.get(i).split(" ", 3) : new String[0];
      coded.add(
          parts.length == 3
              ? new Warning(parts[0], parts[2], text, Integer.parseInt(parts[1]))
              : WarningCode.RUN_UNCODED.of(text));
    }
    return with(coded);
  }

  /** The earlier stored values that a retried task reads instead of the latest ones. */
  public static Optional<Values> stateFor(Run run, int task) {
    return startOf(run, task).map(Start::next);
  }

  public static Optional<Start> startOf(Run run, int task) {
    return Optional.ofNullable(
        RunMetadata.of(run).carryover().states().get(StateKey.slots(run, task).getFirst()));
  }

  /** The approximate size in memory. */
  long bytes() {
    return raised.stream().mapToLong(each -> each.text().length() + each.task().length()).sum()
        + states.values().stream().mapToLong(each -> 2 * Tasks.bytes(each.first())).sum();
  }

  void write(ByteWriter out) {
    out.varint(base == null ? 0 : base.value()).list(runs, (run, to) -> to.varint(run.value()));
    out.strings(overtaken, overtaken.size()).strings(held, held.size());
    out.strings(raised.stream().map(Warning::text).toList(), raised.size()).varint(states.size());
    states.forEach(
        (slot, start) -> {
          Values next = start.next();
          out.string(slot).map(start.first().encoded()).bool(next != null);
          if (next != null) {
            out.map(next.encoded());
          }
        });
  }

  static Carryover read(ByteReader in) {
    long base = in.varint();
    List<RunId> runs = in.list(from -> new RunId(from.varint()));
    List<String> overtaken = in.strings();
    List<String> held = in.strings();
    List<Warning> warnings = in.strings().stream().map(WarningCode.RUN_UNCODED::of).toList();
    Map<String, Start> states = new TreeMap<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      states.put(
          in.string(), new Start(Values.of(in.map()), in.bool() ? Values.of(in.map()) : null));
    }
    return new Carryover(
        base == 0 ? null : new RunId(base), runs, states, overtaken, held, warnings);
  }
}
