package dev.signalbox.core.job;

import dev.signalbox.core.collect.TreeMaps;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A task of a job: its action, dependencies and settings. The components are frozen, because their
 * stored layout is. A new field is a {@link TaskOption}.
 *
 * @param name unique in its job
 * @param needs names of the tasks that must end first
 * @param workdir an absolute path, or empty for a private directory per attempt
 * @param timeoutMs per attempt; 0 is none
 * @param graceMs the time between SIGTERM and SIGKILL
 * @param input whether the task reads input that clients send while it runs
 * @param runsOn labels that its worker must have
 * @param parent the calling task, if this task belongs to a nested job; else empty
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

  /** The name of the task that a job's failure hook becomes. */
  public static final String FAILURE_HOOK = "on-failure";

  public static final String BEFORE_HOOK = "before";
  public static final String ALWAYS_HOOK = "always";

  public TaskSpec {
    Bounds.requireName("task", name);
    needs = Bounds.copy(needs);
    env = Bounds.copy(env);
    runsOn = Bounds.copy(runsOn);
    options = options.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(options));
  }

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

  public int attemptsMax() {
    // With retryStatement, retries repeat only the failed statement within one attempt. Allow no
    // second attempt, which would repeat the statements that were already committed.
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

  public TaskSpec withInput() {
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, true, runsOn,
        container, fanOut, parent, options);
  }

  public TaskSpec withRunsOn(String... labels) {
    List<String> where = List.of(labels);
    return new TaskSpec(
        name, needs, when, action, env, workdir, retry, timeoutMs, graceMs, limits, input, where,
        container, fanOut, parent, options);
  }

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

  /** Returns a copy that belongs to the nested job called by {@code task}. */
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

  public FileSpec files() {
    return get(TaskOption.FILES);
  }

  public TaskSpec withFiles(FileSpec other) {
    return with(TaskOption.FILES, other);
  }

  /**
   * Whether this task is the placeholder that remains after a loop or nested job has generated its
   * tasks. It runs nothing itself, and ends when those tasks have ended.
   */
  public boolean standsForOthers() {
    return fanOut.standsForOthers(name) || (action instanceof Action.NestedJob job && job.begun());
  }

  /** Whether this task is an unexpanded loop or a nested job. */
  public boolean expands() {
    return fanOut.isDue() || action instanceof Action.NestedJob;
  }

  /** Whether this task calls a job that is written in its own job, instead of a registered one. */
  public boolean callsInlineJob() {
    return get(TaskOption.INLINE);
  }

  /** The inline job that this task has yet to start. */
  public Optional<JobSpec> inlineJob() {
    List<JobSpec> job = get(TaskOption.INLINE_JOB);
    return job.isEmpty() ? Optional.empty() : Optional.of(job.getFirst());
  }

  public TaskSpec withInlineJob(JobSpec job) {
    return with(TaskOption.INLINE, true).with(TaskOption.INLINE_JOB, List.of(job));
  }

  /** Whether this task starts another job as a detached run. */
  public boolean startsRun() {
    return action instanceof Action.DetachedJob;
  }

  public boolean isApproval() {
    return action instanceof Action.Approval;
  }

  /** Whether an attempt can end this task as skipped. */
  public boolean maySkipItself() {
    return !get(TaskOption.EXIT_CODES).skip().isEmpty()
        || get(TaskOption.ON_TIMEOUT) == OnTimeout.SKIP
        || (isApproval() && get(TaskOption.OPTIONAL));
  }

  /** Whether the run can record another attempt after this number of attempts. */
  public boolean hasRoomAfter(int attempts) {
    return attempts <= Bounds.RETRIES_MAX + get(TaskOption.REPEAT).atMost();
  }

  /** Qualifies the name of another task of the same job with the nested job's prefix, if any. */
  public String sibling(String task) {
    return parent.isEmpty() ? task : parent + "." + task;
  }

  /** Returns a copy without the settings that apply only to programs. */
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

  /** Whether this is a repeating nested job, or one repetition (stored as a loop item). */
  public boolean isRound() {
    return get(TaskOption.REPEAT).inRounds();
  }

  /**
   * The name of the for-each loop over a literal list that generated this task, or empty. The
   * parser expands such a loop, so the job has no task for the loop itself.
   */
  public String listLoop() {
    return ListLoopCodec.read(this);
  }

  /** Sets the {@link #listLoop}. Call this after any change of name, action or parent. */
  public TaskSpec withListLoop(String loop) {
    return ListLoopCodec.write(this, loop);
  }

  /** The task as it was written, without the marks of an upgrade. */
  public TaskSpec unmarked() {
    TaskSpec task = this;
    for (TaskOption<Boolean> mark : TaskOption.MARKS) {
      task = task.with(mark, false);
    }
    return task;
  }

  /** Levels below 5 cannot store {@link TaskOption#LIST_LOOP}, and infer it from the name. */
  public TaskSpec storableAt(FeatureLevel level) {
    return level.has(Feature.TYPED_VALUES) ? this : with(TaskOption.LIST_LOOP, List.of());
  }

  /** The strings that may contain {@code ${...}} references. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>(env.values());
    texts.add(workdir);
    texts.add(files().workspace());
    texts.addAll(files().artifacts());
    // A copy action's texts go last, and those of other actions first. Keep this order: the error
    // for the first unresolved reference is stored in the run, and must be the same on log replay.
    texts.addAll(action instanceof Action.Copy ? texts.size() : 0, action.texts());
    texts.addAll(get(TaskOption.FILE_FORMAT).texts());
    return texts;
  }

  public TaskSpec mapTexts(UnaryOperator<String> change) {
    return withAction(action.map(change))
        .withEnv(TreeMaps.mapValues(env, change))
        .withWorkdir(change.apply(workdir))
        .withFiles(files().replaced(change))
        .with(TaskOption.FILE_FORMAT, get(TaskOption.FILE_FORMAT).map(change));
  }
}
