package dev.signalbox.jobfile.keys;

import static dev.signalbox.jobfile.keys.Type.DURATION;
import static dev.signalbox.jobfile.keys.Type.STRING;
import static dev.signalbox.jobfile.keys.Type.STRINGS;
import static dev.signalbox.jobfile.keys.Type.anyOf;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.registry.JobMetadata;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.registry.RunKeys;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.jobfile.yaml.Fields;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The top-level keys of a job file. */
public final class JobKeys {
  /** The job settings that are stored with a run, which exclude the schedule and the alerts. */
  public record Job(JobSpec spec, int priority) {
    String namespace() {
      return FullName.namespace(spec.name());
    }
  }

  private static final int DESCRIPTION_BYTES_MAX = 32 * 1024;
  private static final int LABEL_CHARS_MAX = 128;
  private static final int TAGS_MAX = 32;
  private static final String LABEL = "one line of at most " + LABEL_CHARS_MAX + " characters";

  public static final KeyTable<Job> TABLE = new KeyTable<>("job");

  public static final KeyTable<Void> HOOK_NAMES = new KeyTable<>("hooks");
  private static final Type<Object> HOOK = TaskKeys.HOOK.type();
  public static final Key<Void, Object> BEFORE_HOOK =
      HOOK_NAMES.key(
          TaskSpec.BEFORE_HOOK,
          HOOK,
          "Runs first. If it fails, the other tasks are skipped, except those that also run after failures.");
  public static final Key<Void, Object> AFTER_HOOK =
      HOOK_NAMES.key("after", HOOK, "Runs after the tasks if none has failed.");
  public static final Key<Void, Object> FAILURE_HOOK =
      HOOK_NAMES.key(TaskSpec.FAILURE_HOOK, HOOK, "Runs after the tasks if any has failed.");
  public static final Key<Void, Object> ALWAYS_HOOK =
      HOOK_NAMES.key(TaskSpec.ALWAYS_HOOK, HOOK, "Runs last, regardless of the outcome.");

  public static final KeyTable<byte[]> BINARY_ASSET = new KeyTable<>("binaryAsset");
  public static final Key<byte[], String> BASE64 =
      BINARY_ASSET
          .key("base64", Type.text(2 * Assets.BYTES_MAX), "The file's content in Base64.")
          .required()
          .from(bytes -> Base64.getEncoder().encodeToString(bytes));

  public static final KeyTable<Void> PROJECT = new KeyTable<>("projectAssets");
  public static final Key<Void, String> ROOT =
      PROJECT
          .key(
              "root",
              Type.text("path", JobKeys::isRoot, "a path relative to the job file, such as .."),
              "The project's directory, relative to the job file. Tasks run in a copy of it.")
          .byDefault(".");
  public static final Key<Void, Object> PATHS =
      PROJECT
          .key(
              "paths",
              STRINGS,
              "The files and directories to send, relative to `root`, or `[.]` for all. Files that git ignores are left out.")
          .required();
  public static final Key<Void, List<String>> EXCLUDE =
      PROJECT.key(
          "exclude",
          Type.oneOrMore(
              line -> !line.isNull() && line.text().lines().count() == 1,
              "a list of .gitignore patterns, such as [tests/, \"*.md\"]"),
          "More files to leave out, as `.gitignore` patterns relative to `root`. `\"!PATTERN\"` sends files that git ignores.");
  public static final Key<Void, Boolean> ARCHIVE =
      PROJECT
          .key(
              "archive",
              Type.BOOLEAN,
              "Sends even small files as one archive, which is stored once for all jobs with the same files.")
          .byDefault(false);

  private static final KeyTable<Void> RETENTION_LIMITS = new KeyTable<>("retention");
  private static final Key<Void, Integer> RETAINED_RUNS =
      RETENTION_LIMITS
          .key(
              "runs",
              Type.integer(1, JobRetention.RUNS_MAX),
              "How many of the latest finished runs to keep.")
          .byDefault(JobRetention.RUNS_MAX);
  private static final Key<Void, Long> RETAINED_AGE =
      RETENTION_LIMITS.key(
          "age", DURATION, "How long to keep each of them after it ends. Default: no limit.");

  public static final Key<Job, Integer> VERSION =
      TABLE
          .key(
              "version",
              Type.integer(1, 2),
              "The [version of the job file](job-versions.md), which selects its defaults. Write `2` in new files.")
          .byDefault(1);
  public static final Key<Job, String> NAMESPACE =
      TABLE
          .key(
              "namespace",
              Type.NAME,
              "The job's [namespace](../operations/teams.md#namespaces), such as a team. Queues and jobs in the file belong to it, unless written as `OTHER/NAME`.")
          .byDefault(FullName.DEFAULT)
          .from(Job::namespace);
  public static final Key<Job, String> NAME =
      TABLE
          .key("name", Type.NAME, "The job's name. Default: the file name without its extension.")
          .from(job -> FullName.name(job.spec().name()));
  private static final Key<Job, String> DESCRIPTION =
      TABLE.key(
          "description",
          Type.text(DESCRIPTION_BYTES_MAX),
          "[What the job does](../guides/jobs.md#description-owner-and-tags), as Markdown of at most "
              + DESCRIPTION_BYTES_MAX
              + " bytes.");
  private static final Key<Job, String> OWNER =
      TABLE.key(
          "owner",
          Type.text("text", JobKeys::isLabel, LABEL),
          "The person or team that is responsible for the job: " + LABEL + ".");
  private static final Key<Job, List<String>> TAGS =
      TABLE.key(
          "tags",
          Type.oneOrMore(
              tag -> !tag.isNull() && isLabel(tag.text()) && !tag.text().contains(","),
              "a list such as [finance, daily]; a tag is " + LABEL + ", without commas"),
          "Up to " + TAGS_MAX + " tags to filter jobs by. Each is " + LABEL + ", without commas.");
  public static final Key<Job, JobRules> RULES =
      TABLE
          .key(
              "rules",
              Type.RULES,
              "Selects the [behaviour of a release](../operations/upgrade.md#jobs-keep-their-rules). By default, a job keeps that of the release under which it was registered.")
          .from(job -> job.spec().tasks().getFirst().get(TaskOption.RULES));
  public static final Key<Job, Strictness> STRICT =
      TABLE
          .key(
              "strict",
              StrictKeys.TYPE,
              "Whether a warning [fails its task](warnings.md#strict-jobs), unless `accept` has its code.")
          .from(job -> job.spec().tasks().getFirst().get(TaskOption.STRICT));
  public static final Key<Job, Object> PARAMS =
      TABLE
          .key(
              "params",
              anyOf(Type.SCALAR, ParameterKeys.TABLE.type()).map(),
              "Up to "
                  + Bounds.PARAMS_MAX
                  + " [parameters](../guides/values.md#parameters), each with a default value or a [declaration](#parameter).")
          .from(job -> ParameterKeys.write(job.spec()));
  public static final Key<Job, String> QUEUE =
      TABLE
          .key(
              "queue",
              Type.FULL_NAME,
              "The [queue](../guides/limits.md#queues) for the job's runs.")
          .byDefault(JobSpec.QUEUE_DEFAULT)
          .from(JobKeys::queue);
  public static final Key<Job, RunLimits> CONCURRENCY =
      TABLE
          .key(
              "concurrency",
              ConcurrencyKeys.TYPE,
              "The job's [concurrency limit](../guides/limits.md#job-concurrency): `3`, or `${params.customer}` for one run at a time for each customer.")
          .from(job -> job.spec().limits().limitsConcurrency() ? job.spec().limits() : null);
  public static final Key<Job, Integer> AT_MOST =
      TABLE
          .key(
              "at-most",
              Type.integer(1, Bounds.TASKS_MAX),
              "The maximum number of a run's tasks that [run at a time](../guides/limits.md#parallel-tasks).")
          .from(job -> job.spec().tasks().getFirst().get(TaskOption.JOB_AT_MOST));
  public static final Key<Job, Integer> PRIORITY =
      TABLE
          .key(
              "priority",
              Type.integer(-Bounds.PRIORITY_MAX, Bounds.PRIORITY_MAX),
              "Among the queued runs of one [namespace](../guides/limits.md#fair-share), a higher priority starts first.")
          .byDefault(0)
          .from(Job::priority);
  public static final Key<Job, Long> EXPECTED =
      TABLE
          .key(
              "expected",
              DURATION,
              "A run is [late](../guides/limits.md#late-runs) if it runs longer than this.")
          .from(job -> job.spec().limits().expectedMs());
  public static final Key<Job, Long> DEADLINE =
      TABLE
          .key(
              "deadline",
              DURATION,
              "A run is late if it has not ended this long after its scheduled time or, without one, its submission.")
          .from(job -> job.spec().limits().deadlineMs());
  public static final Key<Job, Long> TIMEOUT =
      TABLE
          .key(
              "timeout",
              DURATION,
              "The timeout of the whole run, from the start of its first attempt.")
          .from(job -> job.spec().timeoutMs());
  public static final Key<Job, Object> SCHEDULE =
      TABLE.key(
          "schedule",
          anyOf(STRING, ScheduleKeys.TABLE.type()),
          "The [schedule](../guides/schedules.md), such as the cron expression `\"0 3 * * *\"`. It takes effect when the job is [registered](../guides/jobs.md).");
  private static final Key<Job, Boolean> PAUSED =
      TABLE
          .key(
              "paused",
              Type.BOOLEAN,
              "The job is [paused](../guides/jobs.md#pausing) when it is first registered. Later versions do not pause or resume it.")
          .byDefault(false);
  public static final Key<Job, String> RENAMED_FROM =
      TABLE.key(
          "renamed-from",
          Type.NAME,
          "The job's [previous name](../guides/jobs.md#renaming). When it is first registered, it replaces that job, and takes over its state, pause and history.");
  public static final Key<Job, Window> WINDOW =
      TABLE.key(
          "window",
          WindowKeys.TYPE,
          "The [data window](../guides/schedules.md#data-windows) of each run, such as `1d` for the last complete day. Requires `schedule`, or datasets in `on`.");
  public static final Key<Job, String> KEY =
      TABLE.key(
          "key",
          Type.text("text", Bounds::isVariable, "a parameter's name, such as customer"),
          "A parameter, such as `customer`. Each of its values [has its own runs](../guides/datasets.md#keys) and its own part of the job's datasets.");
  static final Key<Job, List<String>> KEY_VALUES =
      TABLE.key(
          "keys",
          Type.oneOrMore(
              key -> !key.isNull() && RunKeys.isKey(key.text()),
              "a list of short texts, such as [acme, globex]"),
          "Up to "
              + RunKeys.COUNT_MAX
              + " values of `key`. A schedule needs them. Default: the keys of the job's datasets.");
  public static final Key<Job, Object> AFTER =
      TABLE.key(
          "after",
          anyOf(STRING, STRINGS, TriggerKeys.AFTER.type()),
          "[Registered jobs](../guides/schedules.md#dependencies-between-jobs) whose runs for the same window must succeed first, or datasets. Requires `schedule`.");
  public static final Key<Job, Object> ON =
      TABLE.key(
          "on",
          // Only version 1 accepts a text.
          Type.unparsed("map", "anyOf", List.of(STRING.schema(), TriggerKeys.ON.type().schema())),
          "The [event](../guides/events.md#events), the [webhook](../guides/events.md#webhooks) or the [datasets](../guides/datasets.md#triggers) that start the job.");
  static final Key<Job, Object> FRESHNESS =
      TABLE.key(
          "freshness",
          DURATION.map(),
          "The [maximum age](../guides/datasets.md#freshness) of datasets, such as `{orders: 26h}`.");
  public static final Key<Job, JobAlerts> ALERTS =
      TABLE.key(
          "alerts",
          AlertKeys.TYPE,
          "The [alert channels](../guides/alerts.md) to notify, and for which events.");
  private static final Key<Job, Object> RETENTION =
      TABLE.key(
          "retention",
          RETENTION_LIMITS.type(),
          "The runs of a registered job to [keep beyond the cluster's retention](../operations/storage.md#retention), such as `{runs: 24}`.");
  public static final Key<Job, Object> ASSETS =
      TABLE
          .key(
              "assets",
              anyOf(STRING, STRINGS, PROJECT.type(), anyOf(STRING, BINARY_ASSET.type()).map()),
              "[Files that are sent with the job](../guides/files.md#assets): paths such as `[query.sql, lib/]`, a [project](../guides/files.md#projects), or a map of file names to contents.")
          .from(job -> job.spec().assets().isNone() ? null : assets(job.spec().assets()));
  public static final Key<Job, Boolean> SHARED_DIRECTORY =
      TABLE.key(
          "shared-directory",
          Type.BOOLEAN.with(FileVersion.OLD_DEFAULT, true),
          "If `true`, all runs [work in the job file's directory](#working-directory), where the server has it. Default: `false`.");
  public static final Key<Job, Boolean> SHARED_TASK =
      TABLE.key(
          "shared-task",
          Type.BOOLEAN,
          "If `true`, the file is the `job.yaml` of a [shared task](../guides/shared-tasks.md), and a search for jobs skips it. Default: `false`.");
  public static final Key<Job, Object> DEFAULTS =
      TABLE.key(
          "defaults", TaskKeys.DEFAULTS.type(), "[Default settings](#defaults) for all tasks.");
  public static final Key<Job, Object> TASKS =
      TABLE
          .key(
              "tasks",
              TaskKeys.TABLE
                  .type()
                  .map()
                  .with("minProperties", 1)
                  .with("maxProperties", Bounds.TASKS_MAX),
              "1 to " + Bounds.TASKS_MAX + " [tasks](#task-keys), by name.")
          .from(job -> tasks(job.spec().tasks(), job.namespace()));
  public static final Key<Job, Object> HOOKS =
      TABLE.key(
          "hooks",
          HOOK_NAMES.type(),
          "[Tasks that run before or after all others](../guides/graphs.md#hooks).");

  public static final Key<Job, Map<String, String>> OUTPUTS =
      TABLE
          .key(
              "outputs",
              Type.variables(Bounds.PARAMS_MAX),
              "The [outputs](../guides/groups.md#outputs) of a task that calls this job, such as `{rows: \"${tasks.count.rows}\"}`.")
          .from(job -> outputs(job.spec()));

  /** The task keys that a job without {@code tasks} has at its top level. */
  public static final KeyTable<TaskSpec> SINGLE_TASK =
      TaskKeys.HOOK.subset(
          "singleTask", key -> !key.equals(TaskKeys.JOB) && !TABLE.names().contains(key.name()));

  /** The keys of a job that is written inside another, besides those of {@link #SINGLE_TASK}. */
  public static final KeyTable<Job> INLINE =
      TABLE.subset(
          "inlineJob",
          List.<Key<Job, ?>>of(
                  DESCRIPTION, PARAMS, AT_MOST, TIMEOUT, DEFAULTS, TASKS, HOOKS, OUTPUTS)
              ::contains);

  private JobKeys() {}

  private static Map<String, String> outputs(JobSpec job) {
    Map<String, String> outputs = new TreeMap<>();
    for (TaskSpec task : job.tasks()) {
      task.get(TaskOption.EXPORTS)
          .forEach((name, own) -> outputs.put(name, "${tasks." + task.name() + "." + own + "}"));
    }
    return outputs;
  }

  public static JobMetadata metadata(Fields job, String namespace) {
    List<String> tags = TAGS.get(job).stream().map(String::strip).distinct().toList();
    if (tags.size() > TAGS_MAX) {
      TAGS.reject(job, "has more than " + TAGS_MAX + " items");
    }
    return new JobMetadata(
        DESCRIPTION.get(job).strip(),
        OWNER.get(job).strip(),
        tags,
        retention(job),
        PAUSED.get(job),
        RENAMED_FROM.find(job).map(old -> FullName.in(namespace, old)).orElse(""),
        List.of());
  }

  private static JobRetention retention(Fields job) {
    if (!RETENTION.isIn(job)) {
      return JobRetention.NONE;
    }
    Fields limits = RETENTION_LIMITS.open(job, RETENTION);
    if (limits.isMap()
        && !limits.hasUnknown()
        && !RETAINED_RUNS.isIn(limits)
        && !RETAINED_AGE.isIn(limits)) {
      RETENTION.reject(job, "needs \"runs\" or \"age\", as in {runs: 24}");
    }
    Optional<Long> ageMs = RETAINED_AGE.find(limits);
    if (ageMs.equals(Optional.of(0L))) {
      RETAINED_AGE.reject(limits, "must be more than 0");
    }
    return new JobRetention(RETAINED_RUNS.get(limits), ageMs.orElse(0L));
  }

  private static boolean isRoot(String text) {
    return isLabel(text) && !text.startsWith("/");
  }

  private static boolean isLabel(String text) {
    return !text.isBlank()
        && text.length() <= LABEL_CHARS_MAX
        && text.strip().chars().noneMatch(Character::isISOControl);
  }

  /** Converts tasks to their job file form, with names relative to the namespace. */
  public static Map<String, Object> tasks(List<TaskSpec> tasks, String namespace) {
    Map<String, Object> document = new LinkedHashMap<>();
    for (TaskSpec task : tasks) {
      Map<String, Object> keys = TaskKeys.TABLE.write(withRelativePool(task, namespace));
      keys.computeIfPresent(
          TaskKeys.JOB.name(),
          (_, job) ->
              task.inlineJob()
                  .<Object>map(inline -> INLINE.write(new Job(inline, 0)))
                  .orElseGet(() -> FullName.within(namespace, job.toString())));
      document.put(task.name(), keys);
    }
    return document;
  }

  private static TaskSpec withRelativePool(TaskSpec task, String namespace) {
    PoolUse pool = task.get(TaskOption.POOL);
    return pool.isNone()
        ? task
        : task.with(
            TaskOption.POOL, new PoolUse(FullName.within(namespace, pool.name()), pool.weight()));
  }

  private static String queue(Job job) {
    String queue = job.spec().queue();
    return queue.equals(JobSpec.QUEUE_DEFAULT) ? queue : FullName.within(job.namespace(), queue);
  }

  private static Map<String, Object> assets(Assets assets) {
    Map<String, Object> document = new LinkedHashMap<>();
    for (Map.Entry<String, byte[]> file : assets.files().entrySet()) {
      String text = new String(file.getValue(), StandardCharsets.UTF_8);
      boolean isText = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), file.getValue());
      document.put(file.getKey(), isText ? text : BINARY_ASSET.write(file.getValue()));
    }
    return document;
  }
}
