package dev.signalbox.core.run;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.validation.Variables;
import java.util.Map;

/**
 * What was asked for, as it was accepted.
 *
 * @param spec the job
 * @param params values that override the spec's
 * @param priority -100 to 100; higher goes first within a queue
 * @param fetchTimeoutMs cancel when nobody fetches for so long; 0 is never
 * @param cause why it was submitted
 * @param requestId makes it idempotent; empty if it is not
 * @param origin what it was made of
 */
public record Submission(
    JobSpec spec,
    Map<String, String> params,
    int priority,
    long fetchTimeoutMs,
    Cause cause,
    String requestId,
    Origin origin) {
  public Submission {
    params = Bounds.copy(params);
    if (Math.abs(priority) > Bounds.PRIORITY_MAX) {
      throw new IllegalArgumentException("priority " + priority);
    }
  }

  /** Of a run that brings all of itself. */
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

  public Submission withRequestId(String id) {
    return new Submission(spec, params, priority, fetchTimeoutMs, cause, id, origin);
  }

  public Submission withSpec(JobSpec other) {
    return new Submission(other, params, priority, fetchTimeoutMs, cause, requestId);
  }

  /** With the same job in another form. */
  public Submission withFormOf(JobSpec same) {
    return new Submission(same, params, priority, fetchTimeoutMs, cause, requestId, origin);
  }

  /** As it is written down: the files of a kept job are there with the job. */
  public Submission brief() {
    return origin.version() > 0 && !origin.ownAssets()
        ? withFormOf(Assets.map(spec, Assets::reference))
        : this;
  }

  public Submission withParams(Map<String, String> others) {
    return new Submission(spec, others, priority, fetchTimeoutMs, cause, requestId, origin);
  }

  /** With what a run of it finds in its namespace. */
  public Submission withVariables(Variables variables) {
    if (variables.values().isEmpty()) {
      return this;
    }
    Map<String, String> all = new java.util.TreeMap<>(params);
    all.putAll(variables.values());
    return withParams(all);
  }

  /** With the scheduled time and window of these parameters, unless it sets any of those itself. */
  public Submission withWindowOf(Map<String, String> others) {
    if (Parameters.OF_SCHEDULE.stream().anyMatch(effectiveParams()::containsKey)) {
      return this;
    }
    Map<String, String> all = new java.util.TreeMap<>(others);
    all.keySet().retainAll(Parameters.OF_SCHEDULE);
    all.putAll(params);
    return withParams(all);
  }

  /** As the client sent it. A repeated request is the same, even if a scheduled time has passed. */
  Submission withoutImpliedWindow() {
    if (!origin.impliedWindow()) {
      return this;
    }
    Map<String, String> given = new java.util.TreeMap<>(params);
    Parameters.OF_SCHEDULE.forEach(given::remove);
    return withParams(given).withOrigin(origin.withImpliedWindow(false));
  }

  public Submission withPriority(int value) {
    return new Submission(spec, params, value, fetchTimeoutMs, cause, requestId, origin);
  }

  public Submission withOrigin(Origin from) {
    return new Submission(spec, params, priority, fetchTimeoutMs, cause, requestId, from);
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

  /** The spec's parameters with this submission's over them. */
  public Map<String, String> effectiveParams() {
    if (params.isEmpty()) {
      return spec.params();
    }
    Map<String, String> all = new java.util.TreeMap<>(spec.params());
    all.putAll(params);
    if (params.containsKey(EarlyVariables.IN_DEFAULTS)) {
      EarlyVariables.defaults(spec, all)
          .forEach((name, text) -> all.put(name, EarlyVariables.replace(text, params)));
    }
    return all;
  }
}
