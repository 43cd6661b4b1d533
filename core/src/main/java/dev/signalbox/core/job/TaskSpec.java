package dev.signalbox.core.job;

import java.util.List;
import java.util.Map;

/**
 * A task of a job: what to do, after what, and with which patience.
 *
 * @param name unique in its job
 * @param needs names of the tasks that must end first
 * @param when it starts
 * @param action what to do
 * @param env environment variables for it
 * @param workdir an absolute path, or empty for a directory of the attempt's own
 * @param retry when to try again
 * @param timeoutMs of each attempt; 0 is none
 * @param graceMs between TERM and KILL
 * @param limits for the operating system
 * @param input it reads what clients send while it runs
 * @param runsOn labels that its worker must have
 * @param container what it runs in
 * @param fanOut whether it runs for each of several items
 * @param parent the task that runs another job, if this one belongs to that; else empty
 * @param files which files it receives and passes on
 */
public record TaskSpec(
    String name,
    List<String> needs,
    Trigger when,
    Action action,
    Map<String, String> env,
    String workdir,
    RetryPolicy retry,
    long timeoutMs,
    long graceMs,
    ResourceLimits limits,
    boolean input,
    List<String> runsOn,
    Container container,
    FanOut fanOut,
    String parent,
    FileSpec files) {
  public static final long GRACE_MS_DEFAULT = 10_000;

  public TaskSpec {
    Bounds.requireName("task", name);
    needs = Bounds.copy(needs);
    env = Bounds.copy(env);
    runsOn = Bounds.copy(runsOn);
  }

  /** A task for any worker, which starts after the success of all that it needs. */
  public TaskSpec(
      String name,
      List<String> needs,
      Action action,
      Map<String, String> env,
      String workdir,
      RetryPolicy retry,
      long timeoutMs,
      long graceMs,
      ResourceLimits limits,
      boolean input) {
    this(
        name,
        needs,
        Trigger.SUCCESS,
        action,
        env,
        workdir,
        retry,
        timeoutMs,
        graceMs,
        limits,
        input,
        List.of(),
        Container.NONE,
        FanOut.NONE,
        "",
        FileSpec.NONE);
  }

  /** A task with nothing but a name and an action. */
  public static TaskSpec of(String name, Action action) {
    return new TaskSpec(
        name,
        List.of(),
        action,
        Map.of(),
        "",
        RetryPolicy.NONE,
        0,
        GRACE_MS_DEFAULT,
        ResourceLimits.NONE,
        false);
  }

  /** How often it is started at most. */
  public int attemptsMax() {
    // A second attempt would repeat the statements that the first one committed.
    return action instanceof Action.Sql sql && sql.retryStatement() ? 1 : retry.count() + 1;
  }

  public TaskSpec withName(String other) {
    return new TaskSpec(
        other, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withNeeds(String... names) {
    List<String> after = List.of(names);
    return new TaskSpec(
        name, after, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withWhen(TriggerRule rule) {
    return withWhen(new Trigger(rule, when.condition()));
  }

  public TaskSpec withWhen(Trigger other) {
    return new TaskSpec(
        name, needs, other, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withAction(Action other) {
    return new TaskSpec(
        name, needs, when, other, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withEnv(Map<String, String> own) {
    return new TaskSpec(
        name, needs, when, action, own, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withWorkdir(String path) {
    return new TaskSpec(
        name, needs, when, action, env, path, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withRetry(RetryPolicy policy) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, policy, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withLimits(ResourceLimits of) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, of, input, runsOn,
        container, fanOut, parent, files);
  }

  public TaskSpec withTimeoutMs(long ms) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, ms, graceMs, limits, input, runsOn,
        container, fanOut, parent, files);
  }

  /** The same task with an input. */
  public TaskSpec withInput() {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, true, runsOn,
        container, fanOut, parent, files);
  }

  /** The same task for workers with these labels only. */
  public TaskSpec withRunsOn(String... labels) {
    List<String> where = List.of(labels);
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, where,
        container, fanOut, parent, files);
  }

  /** The same task in a container, or in none. */
  public TaskSpec withContainer(Container other) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        other, fanOut, parent, files);
  }

  public TaskSpec withFanOut(FanOut other) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, other, parent, files);
  }

  /** The same task as a part of the job that another one runs. */
  public TaskSpec withParent(String task) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, task, files);
  }

  public TaskSpec withFiles(FileSpec other) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, other);
  }

  /** Whether others were made of it, with which it ends: it has no attempt of its own. */
  public boolean standsForOthers() {
    return fanOut.standsForOthers(name) || (action instanceof Action.SubJob job && job.begun());
  }
}
