package dev.signalbox.core.job;

import dev.signalbox.core.collect.TreeMaps;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A task of a job: its action, dependencies and settings. The components are frozen, because their
 * stored layout is. A new field is a {@link TaskOption}.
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
 * @param options the options that differ from their defaults; see {@link #get}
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
    Map<TaskOption<?>, Object> options) {
  public static final long GRACE_MS_DEFAULT = 10_000;

  public TaskSpec {
    Bounds.requireName("task", name);
    needs = Bounds.copy(needs);
    env = Bounds.copy(env);
    runsOn = Bounds.copy(runsOn);
    options = options.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(options));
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
        Map.of());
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
    return action instanceof Action.Database database && database.sql().retryStatement()
        ? 1
        : retry.count() + 1;
  }

  public TaskSpec withName(String other) {
    return new TaskSpec(
        other, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withNeeds(String... names) {
    List<String> after = List.of(names);
    return new TaskSpec(
        name, after, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withWhen(TriggerRule rule) {
    return withWhen(new Trigger(rule, when.condition()));
  }

  public TaskSpec withWhen(Trigger other) {
    return new TaskSpec(
        name, needs, other, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withAction(Action other) {
    return new TaskSpec(
        name, needs, when, other, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withEnv(Map<String, String> own) {
    return new TaskSpec(
        name, needs, when, action, own, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withWorkdir(String path) {
    return new TaskSpec(
        name, needs, when, action, env, path, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withRetry(RetryPolicy policy) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, policy, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withLimits(ResourceLimits of) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, of, input, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withTimeoutMs(long ms) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, ms, graceMs, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  /** The same task with an input. */
  public TaskSpec withInput() {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, true, runsOn,
        container, fanOut, parent, options);
  }

  /** The same task for workers with these labels only. */
  public TaskSpec withRunsOn(String... labels) {
    List<String> where = List.of(labels);
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, where,
        container, fanOut, parent, options);
  }

  /** The same task in a container, or in none. */
  public TaskSpec withContainer(Container other) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        other, fanOut, parent, options);
  }

  public TaskSpec withFanOut(FanOut other) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, other, parent, options);
  }

  /** The same task as a part of the job that another one runs. */
  public TaskSpec withParent(String task) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, runsOn,
        container, fanOut, task, options);
  }

  public TaskSpec withGraceMs(long ms) {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, ms, limits, input, runsOn,
        container, fanOut, parent, options);
  }

  public <T> T get(TaskOption<T> option) {
    return option.valueIn(options);
  }

  public <T> TaskSpec with(TaskOption<T> option, T value) {
    if (get(option).equals(value)) {
      return this;
    }
    return new TaskSpec(
        name,
        needs,
        when,
        action,
        env,
        workdir,
        retry,
        timeoutMs,
        graceMs,
        limits,
        input,
        runsOn,
        container,
        fanOut,
        parent,
        option.setIn(options, value));
  }

  /** Which files it receives and passes on. */
  public FileSpec files() {
    return get(TaskOption.FILES);
  }

  public TaskSpec withFiles(FileSpec other) {
    return with(TaskOption.FILES, other);
  }

  /** Whether others were made of it, with which it ends: it has no attempt of its own. */
  public boolean standsForOthers() {
    return fanOut.standsForOthers(name) || (action instanceof Action.NestedJob job && job.begun());
  }

  /** Whether it is a loop that is not expanded yet, or a nested job. */
  public boolean expands() {
    return fanOut.isDue() || action instanceof Action.NestedJob;
  }

  /** Whether it starts another job as a separate run. */
  public boolean startsRun() {
    return action instanceof Action.DetachedJob;
  }

  public boolean isApproval() {
    return action instanceof Action.Approval;
  }

  /** Whether an attempt can end it as skipped. */
  public boolean maySkipItself() {
    return !get(TaskOption.EXIT_CODES).skip().isEmpty()
        || get(TaskOption.ON_TIMEOUT) == OnTimeout.SKIP
        || (isApproval() && get(TaskOption.OPTIONAL));
  }

  /** Whether another attempt fits into its run's record, after so many. */
  public boolean hasRoomAfter(int attempts) {
    return attempts <= Bounds.RETRIES_MAX + get(TaskOption.REPEAT).atMost();
  }

  /** The name in the run of a task of the same job, which may be nested. */
  public String sibling(String task) {
    return parent.isEmpty() ? task : parent + "." + task;
  }

  /** Without the settings that only a program has. */
  public TaskSpec withoutSettings() {
    return new TaskSpec(
            name,
            needs,
            when,
            action,
            Map.of(),
            "",
            RetryPolicy.NONE,
            0,
            GRACE_MS_DEFAULT,
            ResourceLimits.NONE,
            false,
            List.of(),
            Container.NONE,
            fanOut,
            parent,
            options)
        .withFiles(FileSpec.NONE.withInherited(files().inherited()));
  }

  /** How long an attempt may last, by its timeout or its delay; 0 is no limit. */
  public long attemptMs() {
    return action instanceof Action.Delay(long ms) ? ms : timeoutMs;
  }

  /**
   * Whether it is a nested job that repeats, or one round of it. The rounds are the items of a
   * loop.
   */
  public boolean isRound() {
    return get(TaskOption.REPEAT).inRounds();
  }

  /** The loop over a plain list that it is an item of, or empty. Such a loop has no task. */
  public String listLoop() {
    return ListLoopCodec.read(this);
  }

  /** Call this after any change of its name, action or parent. */
  public TaskSpec withListLoop(String loop) {
    return ListLoopCodec.write(this, loop);
  }

  /** As a cluster of this level stores it: below level 5, its name alone implies its loop. */
  public TaskSpec storableAt(FeatureLevel level) {
    return level.has(Feature.TYPED_VALUES) ? this : with(TaskOption.LIST_LOOP, List.of());
  }

  /** The texts in which references are replaced. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>(env.values());
    texts.add(workdir);
    texts.add(files().workspace());
    texts.addAll(files().artifacts());
    // Runs store the first missing reference, so this order cannot change.
    texts.addAll(action instanceof Action.Copy ? texts.size() : 0, action.texts());
    return texts;
  }

  /** The same task with each of its {@link #texts} changed. */
  public TaskSpec mapTexts(UnaryOperator<String> change) {
    return withAction(action.map(change))
        .withEnv(TreeMaps.mapValues(env, change))
        .withWorkdir(change.apply(workdir))
        .withFiles(files().replaced(change));
  }
}
