package dev.signalbox.core.run;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a run records about its start, where that does not follow from its {@link Cause} and its
 * parameters. A null field is derived from those: see {@link RunMetadata}.
 *
 * @param trigger the trigger of the retried run, or of the run whose task started this one
 * @param latest whether no later scheduled time had passed
 * @param time {@code run.time} of the retried run, or of the run whose task started this one
 * @param requested {@link LogicalTimes#requested} of the retried run
 * @param commit the git commit of the job's version; empty if the version is not from git
 * @param startsDownstream for a backfill, whether its dataset updates start other jobs
 * @param afterBackfill whether the updates of a backfill have triggered it
 * @param appends by task, identifies an append that may have committed; see {@link CopyIds}
 * @param awaitedBy the task that has started the run, and ends when the run does
 * @param traceparent the {@link TraceContext} that it was submitted in; empty for none
 */
public record RunDetails(
    @Nullable RunKind kind,
    @Nullable RunKind trigger,
    @Nullable Boolean latest,
    @Nullable String time,
    @Nullable String requested,
    String commit,
    @Nullable Updates updates,
    boolean startsDownstream,
    boolean afterBackfill,
    @Nullable Delegated delegated,
    @Nullable TaskRef awaitedBy,
    Map<String, String> appends,
    @Nullable TimeZoneRules zone,
    Carryover carryover,
    RunInputs inputs,
    String traceparent) {
  public static final RunDetails NONE = new Builder().build();

  /** Older servers ignore this key, and {@link FlowRules#stored} keeps it out of their state. */
  static final String WARNING_CODES = "warning.codes";

  private static final String APPEND = "copy:";
  private static final String DELEGATED_PARAM = "dataset.param:";
  private static final String AWAITING_RUN = "awaiting.run";
  private static final String AWAITING_TASK = "awaiting.task";

  /**
   * The dataset updates that started a run.
   *
   * @param json an array of the latest updates, oldest first
   * @param omitted how many earlier updates did not fit into the array
   * @param causes the jobs whose dataset triggers led to the run, including its own job
   */
  public record Updates(String json, long omitted, List<String> causes) {}

  /**
   * The datasets that this run updates on success, on behalf of a task in another run that started
   * this run without waiting for it.
   *
   * @param params the parameters that hold that task's data interval
   */
  public record Delegated(List<String> datasets, Map<String, String> params) {}

  public RunDetails {
    appends = Bounds.copy(appends);
  }

  public RunDetails withoutWarningCodes() {
    return carryover.raised().isEmpty()
        ? this
        : with(details -> details.carryover = carryover.withCodes(""));
  }

  RunDetails with(Consumer<Builder> change) {
    Builder copy = new Builder();
    copy.kind = kind;
    copy.trigger = trigger;
    copy.latest = latest;
    copy.time = time;
    copy.requested = requested;
    copy.commit = commit;
    copy.updates = updates;
    copy.startsDownstream = startsDownstream;
    copy.afterBackfill = afterBackfill;
    copy.delegated = delegated;
    copy.awaitedBy = awaitedBy;
    copy.appends = appends;
    copy.zone = zone;
    copy.carryover = carryover;
    copy.inputs = inputs;
    copy.traceparent = traceparent;
    change.accept(copy);
    return copy.build();
  }

  /** The stored form of all fields but the zone and the carryover. */
  Map<String, String> encode() {
    Map<String, String> map = new TreeMap<>();
    Optional.ofNullable(kind).ifPresent(own -> map.put("run.kind", own.word()));
    Optional.ofNullable(trigger).ifPresent(own -> map.put("run.trigger", own.word()));
    Optional.ofNullable(latest).ifPresent(own -> map.put("run.latest", own.toString()));
    Optional.ofNullable(time).ifPresent(own -> map.put("run.time", own));
    Optional.ofNullable(requested).ifPresent(own -> map.put("run.requested", own));
    if (!commit.isEmpty()) {
      map.put("run.commit", commit);
    }
    if (updates != null) {
      map.put("run.updates", updates.json());
      map.put("run.updates_omitted", Long.toString(updates.omitted()));
      map.put("dataset.causes", String.join(" ", updates.causes()));
    }
    if (startsDownstream) {
      map.put("dataset.triggers", "true");
    }
    if (afterBackfill) {
      map.put("dataset.backfill", "true");
    }
    if (delegated != null) {
      map.put("dataset.produces", String.join(" ", delegated.datasets()));
      delegated.params().forEach((name, value) -> map.put(DELEGATED_PARAM + name, value));
    }
    if (awaitedBy != null) {
      map.put(AWAITING_RUN, Long.toString(awaitedBy.run()));
      map.put(AWAITING_TASK, Integer.toString(awaitedBy.task()));
    }
    appends.forEach((task, run) -> map.put(APPEND + task, run));
    inputs.encode(map);
    if (!carryover.codes().isEmpty()) {
      map.put(WARNING_CODES, carryover.codes());
    }
    if (!traceparent.isEmpty()) {
      map.put(TraceContext.HEADER, traceparent);
    }
    return map;
  }

  static RunDetails decode(Map<String, String> map, @Nullable TimeZoneRules zone) {
    if (map.isEmpty() && zone == null) {
      return NONE;
    }
    String produces = map.get("dataset.produces");
    String json = map.get("run.updates");
    return new RunDetails(
        kindOf(map.get("run.kind")),
        kindOf(map.get("run.trigger")),
        Optional.ofNullable(map.get("run.latest")).map(Boolean::valueOf).orElse(null),
        map.get("run.time"),
        map.get("run.requested"),
        map.getOrDefault("run.commit", ""),
        json == null
            ? null
            : new Updates(
                json,
                Long.parseLong(map.getOrDefault("run.updates_omitted", "0")),
                List.of(map.getOrDefault("dataset.causes", "").split(" ", -1))),
        map.containsKey("dataset.triggers"),
        map.containsKey("dataset.backfill"),
        produces == null
            ? null
            : new Delegated(List.of(produces.split(" ", -1)), withPrefix(DELEGATED_PARAM, map)),
        map.containsKey(AWAITING_RUN)
            ? new TaskRef(
                Long.parseLong(map.get(AWAITING_RUN)),
                Integer.parseInt(map.getOrDefault(AWAITING_TASK, "")))
            : null,
        withPrefix(APPEND, map),
        zone,
        Carryover.NONE,
        RunInputs.decode(map),
        map.getOrDefault(TraceContext.HEADER, ""));
  }

  static Map<String, String> withPrefix(String prefix, Map<String, String> map) {
    Map<String, String> found = new TreeMap<>();
    map.forEach(
        (key, value) -> {
          if (key.startsWith(prefix)) {
            found.put(key.substring(prefix.length()), value);
          }
        });
    return found;
  }

  private static @Nullable RunKind kindOf(@Nullable String word) {
    return word == null ? null : RunKind.valueOf(word.toUpperCase(Locale.ROOT));
  }

  static final class Builder {
    @Nullable RunKind kind;
    @Nullable RunKind trigger;
    @Nullable Boolean latest;
    @Nullable String time;
    @Nullable String requested;
    String commit = "";
    @Nullable Updates updates;
    boolean startsDownstream;
    boolean afterBackfill;
    @Nullable Delegated delegated;
    @Nullable TaskRef awaitedBy;
    Map<String, String> appends = Map.of();
    @Nullable TimeZoneRules zone;
    Carryover carryover = Carryover.NONE;
    RunInputs inputs = RunInputs.NONE;
    String traceparent = "";

    private RunDetails build() {
      return new RunDetails(
          kind,
          trigger,
          latest,
          time,
          requested,
          commit,
          updates,
          startsDownstream,
          afterBackfill,
          delegated,
          awaitedBy,
          appends,
          zone,
          carryover,
          inputs,
          traceparent);
    }
  }
}
