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
 * What was asked for, as it was accepted.
 *
 * @param spec the job
 * @param values the parameters that override the spec's, and the variables that the run has read
 * @param priority -100 to 100; higher goes first within a queue
 * @param fetchTimeoutMs cancel when nobody fetches for so long; 0 is never
 * @param cause why it was submitted
 * @param requestId makes it idempotent; empty if it is not
 * @param origin what it was made of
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

  /** With parameters as the API and the log have them. */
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

  /** For a job that is not registered. */
  public Submission(
      JobSpec spec,
      Map<String, String> params,
      int priority,
      long fetchTimeoutMs,
      Cause cause,
      String requestId) {
    this(spec, params, priority, fetchTimeoutMs, cause, requestId, Origin.NONE);
  }

  /** A manual submission with nothing but a job. */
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

  /** With the same job in another form. */
  public Submission withFormOf(JobSpec same) {
    return new Submission(same, values, priority, fetchTimeoutMs, cause, requestId, origin);
  }

  /** As it is written down: the files of a kept job are there with the job. */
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

  /** With the variables that a run of it reads from its namespace. */
  public Submission withVariables(Variables variables) {
    return variables.values().isEmpty() ? this : withValues(values.with(variables.values()));
  }

  /** With the scheduled time and window of these parameters, unless it sets any of those itself. */
  public Submission withWindowOf(Map<String, String> others) {
    if (ValueNames.OF_SCHEDULE.stream().anyMatch(effectiveValues()::has)) {
      return this;
    }
    Map<String, String> window = new TreeMap<>(others);
    window.keySet().retainAll(ValueNames.OF_SCHEDULE);
    return withValues(Values.of(window).with(values));
  }

  /** As the client sent it. A repeated request is the same, even if a scheduled time has passed. */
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
   * What the request id is stored under. The ids of authenticated callers count per namespace, so
   * that nobody can take or probe the ids of another one.
   */
  public String requestKey() {
    return origin.startedBy().isEmpty()
        ? requestId
        : FullName.namespace(spec.name()) + "\0" + requestId;
  }

  /** The texts of its {@link #values}. */
  public Map<String, String> params() {
    return values.texts();
  }

  /** The texts of its {@link #effectiveValues}. */
  public Map<String, String> effectiveParams() {
    return effectiveValues().texts();
  }

  /** The job's defaults, with this submission's values over them. */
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
