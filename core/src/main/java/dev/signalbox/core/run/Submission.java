package dev.signalbox.core.run;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.validation.Variables;
import dev.signalbox.core.value.Values;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * An accepted request to run a job.
 *
 * @param values the parameters that override the spec's, and the variables that the run has read
 * @param priority -100 to 100; higher goes first within a queue
 * @param fetchTimeoutMs cancels the run if no client fetches for this long; 0 is never
 * @param requestId the idempotency key; may be empty
 */
public record Submission(
    JobSpec spec,
    Values values,
    int priority,
    long fetchTimeoutMs,
    Cause cause,
    String requestId,
    Origin origin) {
  public Submission {
    if (Math.abs(priority) > Bounds.PRIORITY_MAX) {
      throw new IllegalArgumentException("priority " + priority);
    }
  }

  /** Creates a submission from parameters in the string form of the API and the log. */
  public Submission(
      JobSpec spec,
      Map<String, String> params,
      int priority,
      long fetchTimeoutMs,
      Cause cause,
      String requestId,
      Origin origin) {
    this(spec, Values.of(params), priority, fetchTimeoutMs, cause, requestId, origin);
  }

  /** Creates a submission of an unregistered job. */
  public Submission(
      JobSpec spec,
      Map<String, String> params,
      int priority,
      long fetchTimeoutMs,
      Cause cause,
      String requestId) {
    this(spec, params, priority, fetchTimeoutMs, cause, requestId, Origin.NONE);
  }

  public static Submission of(JobSpec spec) {
    return new Submission(spec, Map.of(), 0, 0, Cause.MANUAL, "");
  }

  /** The scheduled time that the run is for. */
  public OptionalLong tickMs() {
    return Times.parse(params().getOrDefault("tick", ""), ZoneOffset.UTC);
  }

  public Submission withRequestId(String id) {
    return new Submission(spec, values, priority, fetchTimeoutMs, cause, id, origin);
  }

  public Submission withSpec(JobSpec other) {
    return new Submission(other, values, priority, fetchTimeoutMs, cause, requestId, Origin.NONE);
  }

  /** Substitutes another representation of the same job, such as one with only asset ids. */
  public Submission withFormOf(JobSpec same) {
    return new Submission(same, values, priority, fetchTimeoutMs, cause, requestId, origin);
  }

  /** The form for storage: a registered job's assets become ids, as the registry stores them. */
  public Submission brief() {
    return origin.version() > 0 && !origin.ownAssets()
        ? withFormOf(Assets.map(spec, Assets::reference))
        : this;
  }

  public Submission withParams(Map<String, String> others) {
    return withValues(Values.of(others));
  }

  public Submission withValues(Values others) {
    return new Submission(spec, others, priority, fetchTimeoutMs, cause, requestId, origin);
  }

  public Submission withVariables(Variables variables) {
    return variables.values().isEmpty() ? this : withValues(values.with(variables.values()));
  }

  /** Copies the scheduled time and window from {@code others}, unless any of them is set. */
  public Submission withWindowOf(Map<String, String> others) {
    if (ValueNames.OF_SCHEDULE.stream().anyMatch(effectiveValues()::has)) {
      return this;
    }
    Map<String, String> window = new TreeMap<>(others);
    window.keySet().retainAll(ValueNames.OF_SCHEDULE);
    return withValues(Values.of(window).with(values));
  }

  /**
   * Removes the data interval if the server filled it in by default. That default changes with each
   * scheduled time, so with it a repeated request would not be recognized as a duplicate.
   */
  Submission withoutImpliedWindow() {
    return origin.impliedWindow()
        ? withValues(values.filter(name -> !ValueNames.OF_SCHEDULE.contains(name)))
            .withOrigin(origin.withImpliedWindow(false))
        : this;
  }

  public Submission withPriority(int value) {
    return new Submission(spec, values, value, fetchTimeoutMs, cause, requestId, origin);
  }

  public Submission withOrigin(Origin from) {
    return new Submission(spec, values, priority, fetchTimeoutMs, cause, requestId, from);
  }

  public Submission withStartedBy(String caller) {
    return caller.equals(origin.startedBy()) ? this : withOrigin(origin.withStartedBy(caller));
  }

  /**
   * The storage key of the request id. Ids of authenticated callers are scoped by namespace, so
   * that one namespace cannot claim or probe another's ids.
   */
  public String requestKey() {
    return origin.startedBy().isEmpty()
        ? requestId
        : FullName.namespace(spec.name()) + "\0" + requestId;
  }

  public Map<String, String> params() {
    return values.texts();
  }

  public Map<String, String> effectiveParams() {
    return effectiveValues().texts();
  }

  /** The job's defaults, overridden by this submission's values. */
  public Values effectiveValues() {
    Values all = Values.of(spec.params()).with(values);
    if (!values.resolvesDefaults()) {
      return all;
    }
    Values.Builder resolved = all.edit();
    EarlyVariables.defaults(spec, all.texts())
        .forEach((name, text) -> resolved.putText(name, EarlyVariables.replace(text, params())));
    return resolved.build();
  }
}
