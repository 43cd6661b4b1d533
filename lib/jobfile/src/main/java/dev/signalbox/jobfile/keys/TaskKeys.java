package dev.signalbox.jobfile.keys;

import static dev.signalbox.jobfile.keys.Type.BOOLEAN;
import static dev.signalbox.jobfile.keys.Type.DURATION;
import static dev.signalbox.jobfile.keys.Type.SCALAR;
import static dev.signalbox.jobfile.keys.Type.STRING;
import static dev.signalbox.jobfile.keys.Type.anyOf;
import static dev.signalbox.jobfile.keys.Type.integer;
import static dev.signalbox.jobfile.keys.Type.oneOf;
import static dev.signalbox.jobfile.keys.Type.oneOrMore;
import static dev.signalbox.jobfile.keys.Type.text;

import dev.signalbox.core.access.TaskVariables;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.ExitCodes;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.Lookups;
import dev.signalbox.core.job.OnTimeout;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.Repeat;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.YamlJson;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

// Exempt from file-length: one table, whose order is that of the reference.
/** The keys of a task. {@link TaskKind} says which kinds of task accept each of them. */
public final class TaskKeys {
  public static final KeyTable<TaskSpec> TABLE = new KeyTable<>("task");

  private static final String SEPARATE_RUN =
      "`job` starts as a [separate run](../guides/graphs.md#starting-another-job), and the task ends ";

  private static final Type<List<String>> VARIABLES =
      oneOrMore(
          name ->
              !name.isNull()
                  && (name.text().equals(TaskVariables.ALL) || Bounds.isVariable(name.text())),
          "names of variables, or \"*\" for all");

  public static final KeyTable<Void> RANGE = new KeyTable<>("range");
  private static final Type<Integer> INTEGER = integer(Integer.MIN_VALUE, Integer.MAX_VALUE);
  public static final Key<Void, Integer> FROM =
      RANGE.key("from", INTEGER, "The first item.").required();
  public static final Key<Void, Integer> TO = RANGE.key("to", INTEGER, "The last item.").required();
  public static final String ITEMS_REFERENCE = "^\\$\\{((?:params|vars|tasks)\\.[^{}]+)}$";

  public static final KeyTable<String> SQL_SOURCE = new KeyTable<>("sqlFile");
  public static final Key<String, String> SQL_FILE =
      SQL_SOURCE
          .key(
              "file",
              text("path", PathPattern::isValid, "the path of one of the job's assets"),
              "The asset that holds the SQL.")
          .required()
          .from(path -> path);

  public static final Key<TaskSpec, Object> NEEDS =
      TABLE
          .key("needs", anyOf(Type.NAME, Type.NAME.list()), "The tasks that must end first.")
          .from(task -> task.needs().isEmpty() ? null : task.needs());
  public static final Key<TaskSpec, List<TriggerRule>> WHEN =
      TABLE
          .key(
              "when",
              FlowKeys.RULES,
              "The [trigger rule](../guides/graphs.md#trigger-rules): how the tasks in `needs` must end.")
          .byDefault(Trigger.SUCCESS.rules())
          .from(task -> task.get(TaskOption.TEARS_DOWN).isEmpty() ? task.when().rules() : null);
  public static final Key<TaskSpec, List<String>> TEARS_DOWN =
      option(
          "tears-down",
          Type.names("task names"),
          TaskOption.TEARS_DOWN,
          "The [set-up tasks](../guides/graphs.md#set-up-and-teardown) that this task cleans up after.");
  public static final Key<TaskSpec, Boolean> DISCARDS_WORK =
      versioned(
          "discards-work",
          TaskOption.DISCARDS_WORK,
          "With `tears-down`: whether the work of the tasks since the set-up is lost too, so that a retry [repeats them](../guides/graphs.md#set-up-and-teardown).");
  public static final Key<TaskSpec, Boolean> OPTIONAL =
      option(
          "optional",
          BOOLEAN,
          TaskOption.OPTIONAL,
          "If `true`, the task's [failure does not fail the run](../guides/graphs.md#optional-tasks).");
  static final Key<TaskSpec, Boolean> RECOVERABLE =
      option(
          "recoverable",
          BOOLEAN,
          TaskOption.RECOVERABLE,
          "If `true`, the task's failure fails the run [only if no later task handles it](../guides/graphs.md#optional-tasks).");
  public static final Key<TaskSpec, String> IF =
      TABLE
          .key(
              "if",
              text(Condition.BYTES_MAX),
              "A [condition](../guides/graphs.md#conditions), such as `tasks.fetch.rows > 0`. The task is skipped if it is false.")
          .from(task -> task.when().condition());
  public static final Key<TaskSpec, Object> FOR_EACH =
      TABLE
          .key(
              "for-each",
              anyOf(
                  Type.VALUE.list().with("minItems", 1),
                  RANGE.type(),
                  STRING.with("pattern", ITEMS_REFERENCE)),
              "Creates [one task for each item](../guides/graphs.md#loops) of a list, a range such as `{from: 1, to: 12}`, or a reference such as `${params.NAME}`. `${each}` is the item.")
          .from(task -> task.fanOut().isDue() && !task.isRound() ? items(task.fanOut()) : null);
  public static final Key<TaskSpec, Integer> AT_MOST =
      TABLE
          .key(
              "at-most",
              integer(1, Bounds.TASKS_MAX),
              "With `for-each`: the maximum number of items that run at a time.")
          .from(task -> task.fanOut().isDue() ? task.fanOut().atMost() : null);
  public static final Key<TaskSpec, Boolean> FAIL_FAST =
      option(
          "fail-fast",
          BOOLEAN,
          TaskOption.FAIL_FAST,
          "With `at-most`: whether no further item starts once one has failed.");

  public static final Key<TaskSpec, String> ITEM_OF =
      TABLE
          .key(
              "item-of",
              Type.NAME,
              "The loop that this task is an item of. A run's definition has it, because it lists the items of a plain list as tasks. Version 1 only.")
          .hidden()
          .from(task -> task.env().containsKey(FanOut.VARIABLE) ? null : task.listLoop());

  public static final Key<TaskSpec, List<String>> COMMAND =
      TABLE
          .key(
              "command",
              Type.texts(
                      SCALAR,
                      Bounds.ARGV_MAX,
                      Bounds.VALUE_BYTES_MAX,
                      "[\"program\", \"argument\"], or use script: for a line of shell")
                  .with("minItems", 1),
              "A program and its arguments, run without a shell.")
          .alwaysWritten()
          .from(
              task ->
                  task.action() instanceof Action.PythonProgram
                      ? null
                      : ActionCodec.command(task.action()).orElse(null));
  public static final Key<TaskSpec, String> SCRIPT =
      TABLE
          .key(
              "script",
              text(Bounds.PROGRAM_BYTES_MAX),
              "A script for `/bin/sh`, or for the interpreter in its `#!` line.")
          .alwaysWritten()
          .from(action(Action.Script.class, Action.Script::text));
  public static final Key<TaskSpec, Boolean> STOP_ON_ERROR =
      versioned(
          "stop-on-error",
          TaskOption.STOP_ON_ERROR,
          "Whether a shell script [stops at its first failed command](../guides/scripts.md), also inside a pipe.");
  public static final Key<TaskSpec, String> PYTHON =
      TABLE
          .key(
              Action.Python.KIND,
              PythonKeys.TARGET,
              "A [Python function](../guides/python-jobs.md#python-tasks) such as `etl.orders:extract`, or a script.")
          .from(action(Action.Python.class, python -> python.options().get("target")));
  public static final Key<TaskSpec, Object> DBT =
      TABLE
          .key(Action.Dbt.KIND, PythonKeys.DBT.type(), "A [dbt project](#dbt) to run.")
          .alwaysWritten()
          .from(action(Action.Dbt.class, PythonKeys.DBT::write));
  public static final Key<TaskSpec, String> REQUIREMENTS =
      TABLE
          .key(
              "requirements",
              Type.PATH,
              "The [dependencies](../guides/python-jobs.md#dependencies): a requirements file, a `pyproject.toml`, or `none`. A `command` or `script` does not get it from `defaults`.")
          .from(
              task ->
                  task.action() instanceof Action.PythonProgram python
                      ? python.options().get("requirements")
                      : task.get(TaskOption.REQUIREMENTS));
  public static final Key<TaskSpec, Object> SQL =
      TABLE
          .key(
              "sql",
              anyOf(STRING, SQL_SOURCE.type()),
              "SQL statements that run in order, or `{file: PATH}` to read them from an [asset](../guides/files.md#sql-files).")
          .alwaysWritten()
          .from(TaskKeys::sql);
  public static final Key<TaskSpec, Object> LOAD =
      TABLE
          .key(
              "load",
              anyOf(LoadKeys.PATH, LoadKeys.TABLE.type()),
              "A CSV, TSV, JSON, Excel or Parquet [file to load](../guides/copying.md#files) with `into`: its path, or a [map](#files-to-load).")
          .from(LoadKeys::write);
  public static final Key<TaskSpec, Object> REPLICATE =
      TABLE
          .key(
              "replicate",
              ReplicateKeys.TABLE.type(),
              "The [tables](#replicated-tables) of `datasource` to [replicate](../guides/replication.md) to the data source in `into`.")
          .from(ReplicateKeys::write);
  public static final Key<TaskSpec, Object> INTO =
      TABLE
          .key(
              "into",
              CopyKeys.INTO.type(),
              "The [table or file](#copy-targets) that gets the rows of `load` or `http`, or of the last statement of `sql`.")
          .from(CopyKeys::write);
  public static final Key<TaskSpec, Boolean> PROTECT_TABLE =
      versioned(
          "protect-table",
          TaskOption.PROTECTS_TABLE,
          "Whether a copy [fails instead of harming its table](../guides/copying.md#protection), such as with rows that fail their checks.");
  public static final Key<TaskSpec, String> DATASOURCE =
      TABLE
          .key(
              "datasource",
              text(Datasource.BYTES_MAX),
              "The [database](../guides/connections.md#databases) for `sql`: `default` (a DuckDB file on the server), the name of a data source, or a URL. Other tasks get its URL in `SIGNALBOX_DATASOURCE`.")
          .byDefault(Datasource.DEFAULT)
          .from(CopyKeys::source);
  public static final Key<TaskSpec, String> SETUP =
      TABLE
          .key(
              "setup",
              text(Bounds.PROGRAM_BYTES_MAX),
              "[Setup statements](../guides/sql.md#setup) that run before `sql`.")
          .from(action(Action.Database.class, own -> own.sql().setup()));
  public static final Key<TaskSpec, Boolean> PARALLEL =
      TABLE
          .key(
              "parallel",
              BOOLEAN.with("deprecated", true),
              "[Deprecated](job-versions.md#removed-keys). Has no effect. Version 1 only.")
          .hidden()
          .from(action(Action.Database.class, own -> own.sql().parallel()));
  public static final Key<TaskSpec, String> RETRY =
      TABLE
          .key(
              "retry",
              oneOf(List.of("program", "statement"), "; the number of retries is \"retries\""),
              "What `retries` repeats in a `sql` task: the whole program, or only a [failed read-only statement](../guides/sql.md#statement-retries).")
          .renamed("retry-scope")
          .byDefault("program")
          .from(
              action(
                  Action.Database.class,
                  own -> own.sql().retryStatement() ? "statement" : "program"));
  public static final Key<TaskSpec, String> FAKE =
      TABLE
          .key(
              "fake",
              text(Bounds.VALUE_BYTES_MAX),
              "A scripted outcome for tests. A server rejects it unless its configuration allows it. Version 1 only.")
          .hidden()
          .alwaysWritten()
          .from(action(Action.Fake.class, Action.Fake::script));
  public static final Key<TaskSpec, String> JOB =
      TABLE
          .key(
              "job",
              anyOf(Type.FULL_NAME, Type.unparsed("map", "type", "object"))
                  .as(
                      "",
                      (task, key) ->
                          task.holds(key, YamlNode.Mapping.class)
                              ? Optional.of("inline")
                              : task.fullName(key)),
              "A [nested job](../guides/groups.md): the name of a registered job, `{file: PATH}`, `{directory: PATH}` for a [shared task](../guides/shared-tasks.md), or a map with its `tasks`.")
          .from(action(Action.JobCall.class, Action.JobCall::name));
  public static final Key<TaskSpec, Object> PARAMS =
      TABLE
          .key(
              "params",
              Type.VALUE.map(),
              "The parameters for `job`, the arguments for `python`, or the variables for `dbt`.")
          .from(TaskKeys::writeParams);
  public static final Key<TaskSpec, Boolean> WAIT =
      TABLE
          .key("wait", BOOLEAN, "If `false`, " + SEPARATE_RUN + "at once.")
          .byDefault(true)
          .from(task -> !task.startsRun());
  public static final Key<TaskSpec, Boolean> SEPARATE =
      TABLE
          .key("separate", BOOLEAN, "If `true`, " + SEPARATE_RUN + "as that run does.")
          .byDefault(false)
          .from(task -> task.action() instanceof Action.AwaitedJob);
  public static final Key<TaskSpec, Object> WAIT_FOR =
      TABLE
          .key(
              Action.Wait.KIND,
              WaitForKeys.TABLE.type(),
              "A [file, URL, time or query](../guides/waiting.md) to wait for, or an [approval](../guides/waiting.md#approvals). The task uses no worker slot.")
          .from(
              task -> task.action() instanceof Action.Wait ? WaitForKeys.TABLE.write(task) : null);

  static final List<ExtensionKeys> EXTENSIONS = ExtensionKeys.declareAll(TABLE);
  public static final Key<TaskSpec, Map<String, String>> ENV =
      TABLE
          .key(
              "env",
              Type.variables(Bounds.ENV_MAX),
              "Environment variables, at most " + Bounds.ENV_MAX + ".")
          .from(TaskSpec::env);
  static final Key<TaskSpec, List<String>> ENV_AS_FILES =
      option(
          "env-as-files",
          oneOrMore(name -> !name.isNull() && Bounds.isVariable(name.text()), "names of variables"),
          TaskOption.ENV_AS_FILES,
          "The variables of `env` that hold the path of a file with their value, such as a [large output](../guides/values.md#large-outputs).");
  public static final Key<TaskSpec, Object> SECRETS =
      TABLE.key(
          "secrets",
          anyOf(Type.STRINGS, STRING.map()),
          "[Secrets](../guides/connections.md#secrets) to pass as environment variables. `[db-password]` sets `DB_PASSWORD`, and `{PGPASSWORD: db-password}` sets `PGPASSWORD`.");
  public static final Key<TaskSpec, Object> SECRET_FILES =
      TABLE.key(
          "secret-files",
          SECRETS.type(),
          "Secrets to pass as files. Each variable holds a file's path.");
  public static final Key<TaskSpec, Object> CONNECTIONS = ConnectionKeys.connections(TABLE);
  public static final Key<TaskSpec, Object> IDENTITY = IdentityKeys.identity(TABLE);
  public static final Key<TaskSpec, String> WORKDIR =
      TABLE
          .key(
              "workdir",
              Type.PATH,
              "The [working directory](#working-directory). A relative path starts at the task's own directory, or at the shared one.")
          .from(
              task ->
                  task.files().workspace().isEmpty() ? task.workdir() : task.files().workspace());
  public static final Key<TaskSpec, List<String>> ARTIFACTS =
      TABLE
          .key(
              "artifacts",
              oneOrMore(
                  path -> !path.isNull() && PathPattern.isValid(path.text()),
                  "paths inside the working directory, such as [report.pdf, out/, \"*.csv\"]"),
              "[Files to store](../guides/files.md#artifacts) for later tasks and for download, relative to the working directory.")
          .from(task -> task.files().artifacts());
  public static final Key<TaskSpec, List<String>> ARTIFACTS_FROM =
      TABLE
          .key(
              "artifacts-from",
              Type.names("task names, or [] for none"),
              "The upstream tasks whose artifacts this task receives, or `[]` for none. Default: all.")
          .alwaysWritten()
          .from(task -> task.files().sources());
  static final Key<TaskSpec, Boolean> ARTIFACTS_ALWAYS =
      option(
          "artifacts-always",
          BOOLEAN,
          TaskOption.ARTIFACTS_ALWAYS,
          "If `true`, later tasks also get the artifacts when the task exits with an error.");
  public static final Key<TaskSpec, Boolean> ACCUMULATES =
      versioned(
          "artifacts-accumulate",
          TaskOption.ACCUMULATES,
          "Whether a task with `repeat` passes on the artifacts of [all repetitions](../guides/graphs.md#repetition).");
  static final Key<TaskSpec, RetryPolicy> RETRIES =
      TABLE
          .key("retries", RetryKeys.TYPE, "The number of [retries](#retries).")
          .maps(TaskSpec::retry, TaskSpec::withRetry);
  public static final Key<TaskSpec, Long> TIMEOUT =
      TABLE
          .key("timeout", DURATION, "The timeout of each attempt.")
          .maps(TaskSpec::timeoutMs, TaskSpec::withTimeoutMs);
  public static final Key<TaskSpec, OnTimeout> ON_TIMEOUT =
      option(
              "on-timeout",
              oneOf(List.of(OnTimeout.values())),
              TaskOption.ON_TIMEOUT,
              "How the task ends when it times out, or runs out of repetitions. `succeed` requires `wait-for` or `repeat`.")
          .byDefault(OnTimeout.FAIL);
  static final Key<TaskSpec, ExitCodes> EXIT_CODES =
      option(
          "exit-codes",
          FlowKeys.EXIT_CODES,
          TaskOption.EXIT_CODES,
          "[Exit codes](#exit-codes) that skip the task, or change its retries.");
  public static final Key<TaskSpec, Repeat> REPEAT =
      option(
          "repeat",
          FlowKeys.REPEAT,
          TaskOption.REPEAT,
          "[Repeats](#repetition) the task until a condition holds.");
  static final Key<TaskSpec, Map<String, String>> STATE =
      option(
          "state",
          Type.VALUE.map().as(Map.of(), TaskKeys::nestedParams),
          TaskOption.STATE,
          "The outputs to [keep for later runs](../guides/state.md), with their initial values.");
  public static final Key<TaskSpec, String> STATE_KEY =
      option(
          "state-key",
          text(RunLimits.KEY_BYTES_MAX),
          TaskOption.STATE_KEY,
          "Runs for which this text differs have [separate state](../guides/state.md#keys): `${params.customer}`.");
  public static final Key<TaskSpec, Boolean> BACKFILL_STATE =
      versioned(
          "backfill-state",
          TaskOption.BACKFILL_STATE,
          "Whether a backfill [advances the job's state](../guides/state.md#backfills), instead of a copy.");
  public static final Key<TaskSpec, String> RENAMED_FROM =
      option(
          "renamed-from",
          Type.NAME,
          TaskOption.RENAMED_FROM,
          "The task's [previous name](../guides/jobs.md#renaming), whose state and results it takes over.");
  static final Key<TaskSpec, String> DESCRIPTION = DisplayKeys.description(TABLE);
  static final Key<TaskSpec, String> GROUP = DisplayKeys.group(TABLE);
  public static final Key<TaskSpec, List<String>> PRODUCES = DatasetKeys.produces(TABLE);
  public static final Key<TaskSpec, DatasetKind> DATASET_KIND = DatasetKeys.kind(TABLE);
  public static final Key<TaskSpec, String> DATASET_KEY = DatasetKeys.key(TABLE);
  public static final Key<TaskSpec, Boolean> EXPLICIT_DATASETS =
      versioned(
              "explicit-datasets",
              TaskOption.EXPLICIT_DATASETS,
              "Whether only `produces`, `into` and `checks` [update datasets](../guides/datasets.md#updates), each with a kind. If `false`, so does every table that the task's SQL writes.")
          .hidden();
  public static final Key<TaskSpec, List<String>> READS = DatasetKeys.reads(TABLE);
  public static final Key<TaskSpec, Object> CHECKS = CheckKeys.checks(TABLE);
  public static final Key<TaskSpec, Map<String, String>> DESCRIPTIONS =
      DatasetKeys.descriptions(TABLE);
  public static final Key<TaskSpec, List<String>> SENDS = DatasetKeys.sends(TABLE);
  public static final Key<TaskSpec, Boolean> OWN_EVENT_IDS =
      versioned(
              "own-event-ids",
              TaskOption.OWN_EVENT_IDS,
              "Whether an event starts a run even if another task has sent one with the same id.")
          .hidden();
  public static final Key<TaskSpec, Boolean> INFER_FORMATS =
      versioned(
          "infer-formats",
          task -> task.get(TaskOption.FILE_FORMAT).options().infers(),
          "Whether `load` [recognizes](copying.md#inferred-formats) NULL markers, dates and footers without keys.");
  public static final Key<TaskSpec, Boolean> LOWER_CASE_NAMES =
      versioned(
          "lower-case-names",
          TaskOption.LOWER_CASE_NAMES,
          "Whether a copy from Snowflake or Oracle gives new columns their upper-case names in lower case.");
  static final Key<TaskSpec, Boolean> ALLOW_MISSING_TABLE =
      option(
          "allow-missing-table",
          BOOLEAN,
          TaskOption.ALLOWS_MISSING_TABLE,
          "Whether a statement is skipped if a table that it names does not exist, as on the [first day](../guides/http.md#incremental-loads). It does not apply to the query of `into`.");
  static final Key<TaskSpec, List<String>> READS_VARS =
      option(
          "reads-vars",
          VARIABLES,
          TaskOption.READS_VARS,
          "The [variables](../guides/values.md#variables-that-tasks-set) that each attempt gets with their current values, or `\"*\"` for all.");
  static final Key<TaskSpec, List<String>> SETS_VARS =
      option(
          "sets-vars",
          VARIABLES,
          TaskOption.SETS_VARS,
          "The variables that the task may set or delete, or `\"*\"` for all.");
  public static final Key<TaskSpec, List<String>> SECRET_OUTPUTS =
      option(
          "secret-outputs",
          oneOrMore(
              name ->
                  !name.isNull()
                      && Bounds.isVariable(name.text())
                      && !name.text().startsWith("signalbox_"),
              "names of the task's outputs"),
          TaskOption.SECRET_OUTPUTS,
          "The outputs that are [secret](../guides/values.md#secret-outputs).");
  static final Key<TaskSpec, List<String>> LOOKS_UP =
      option(
          "looks-up",
          oneOrMore(
              name -> !name.isNull() && Lookups.isEntry(name.text()),
              "names or patterns such as vars.region, secrets.crm-* or connections.*, or run"),
          TaskOption.LOOKS_UP,
          "The values that an attempt may [request while it runs](#lookups).");
  static final Key<TaskSpec, Boolean> CHECKPOINTS =
      option(
          "checkpoints",
          BOOLEAN,
          TaskOption.CHECKPOINTS,
          "If `true`, a command or script can store [checkpoints](../guides/steps.md#checkpoints). A Python task always can.");
  static final Key<TaskSpec, PoolUse> POOL =
      option(
          "pool",
          FlowKeys.POOL,
          TaskOption.POOL,
          "The [pool](../guides/limits.md#pools) in which each attempt takes a slot, or a [map](#pool).");
  static final Key<TaskSpec, Integer> PRIORITY =
      option(
          "priority",
          integer(-Bounds.PRIORITY_MAX, Bounds.PRIORITY_MAX),
          TaskOption.PRIORITY,
          "Added to the run's priority when the task waits for a slot.");
  static final Key<TaskSpec, Long> GRACE =
      TABLE
          .key("grace", DURATION, "The time between SIGTERM and SIGKILL when the task is stopped.")
          .byDefault(TaskSpec.GRACE_MS_DEFAULT)
          .maps(TaskSpec::graceMs, TaskSpec::withGraceMs);
  static final Key<TaskSpec, ?> RESOURCES = ResourceKeys.resources(TABLE);
  static final Key<TaskSpec, ResourceLimits> LIMITS =
      TABLE
          .key("limits", LimitKeys.TYPE, "[Limits of each process](#resource-limits).")
          .maps(TaskSpec::limits, TaskSpec::withLimits);
  static final Key<TaskSpec, List<String>> RUNS_ON = ResourceKeys.runsOn(TABLE);
  public static final Key<TaskSpec, Object> CONTAINER =
      TABLE
          .key(
              "container",
              anyOf(STRING, ContainerKeys.TABLE.type()),
              "Runs the command, script or SQL in a [container](../guides/containers.md): an image such as `python:3.15`, or a [map](#container).")
          .from(task -> ContainerKeys.write(task.container()));

  static final Key<TaskSpec, String> POD_TEMPLATE = ResourceKeys.podTemplate(TABLE);

  public static final Key<TaskSpec, Boolean> STRICT_REFERENCES =
      versioned(
          "strict-references",
          TaskOption.STRICT_REFERENCES,
          "Whether [references](../guides/values.md#references) work in SQL, and text that only resembles one is an error.");
  public static final Key<TaskSpec, Boolean> TYPED_VALUES =
      versioned(
              "typed-values",
              TaskOption.TYPED_VALUES,
              "Whether [SQL outputs](../guides/values.md#sql-outputs) keep their types, `for-each` never splits text at commas, and a large Python result is never replaced by a path for other programs.")
          .hidden();

  /** The keys that say what a task does. A task has exactly one of them. */
  public static final List<Key<TaskSpec, ?>> ACTIONS =
      Stream.<Key<TaskSpec, ?>>concat(
              Stream.of(COMMAND, SCRIPT, PYTHON, DBT, SQL, LOAD, REPLICATE, FAKE, JOB, WAIT_FOR),
              EXTENSIONS.stream().map(ExtensionKeys::action))
          .toList();

  /** A hook runs before or after all other tasks, so it has no {@code needs} or loop keys. */
  public static final KeyTable<TaskSpec> HOOK =
      TABLE.subset(
          "hook",
          key ->
              !List.of(NEEDS, WHEN, TEARS_DOWN, FOR_EACH, AT_MOST, FAIL_FAST, ITEM_OF, RENAMED_FROM)
                  .contains(key));

  /** The keys allowed in {@code defaults}: none that define a task's action or outcome. */
  public static final KeyTable<TaskSpec> DEFAULTS =
      HOOK.subset(
          "defaults",
          key ->
              !ACTIONS.contains(key)
                  && !List.of(
                          IF,
                          OPTIONAL,
                          RECOVERABLE,
                          LOOKS_UP,
                          CHECKPOINTS,
                          PARAMS,
                          WAIT,
                          SEPARATE,
                          INTO,
                          PRODUCES,
                          DATASET_KIND,
                          DATASET_KEY,
                          DESCRIPTION,
                          GROUP,
                          READS,
                          CHECKS,
                          DESCRIPTIONS,
                          SENDS,
                          SETS_VARS,
                          SECRET_OUTPUTS,
                          ARTIFACTS,
                          ON_TIMEOUT,
                          REPEAT,
                          STATE,
                          STATE_KEY)
                      .contains(key));

  private TaskKeys() {}

  private static <T> Key<TaskSpec, T> option(
      String name, Type<T> type, TaskOption<T> option, String description) {
    return TABLE
        .key(name, type, description)
        .maps(task -> task.get(option), (task, value) -> task.with(option, value));
  }

  /** A key whose default depends on the {@link FileVersion}. */
  private static Key<TaskSpec, Boolean> versioned(
      String name, TaskOption<Boolean> option, String description) {
    return versioned(name, task -> task.get(option), description);
  }

  private static Key<TaskSpec, Boolean> versioned(
      String name, Function<TaskSpec, @Nullable Boolean> get, String description) {
    return TABLE
        .key(name, BOOLEAN.with(FileVersion.OLD_DEFAULT, false), description + " Default: `true`.")
        .from(get);
  }

  /** A getter for a key that belongs to one kind of action. */
  static <A, T> Function<TaskSpec, @Nullable T> action(
      Class<A> kind, Function<A, @Nullable T> get) {
    return task -> kind.isInstance(task.action()) ? get.apply(kind.cast(task.action())) : null;
  }

  /** The task's {@code params} as text. */
  public static Map<String, String> params(Fields task) {
    return PARAMS.isIn(task) ? nestedParams(task, PARAMS.name()).orElseThrow() : Map.of();
  }

  private static @Nullable Object writeParams(TaskSpec task) {
    Map<String, ?> params =
        switch (task.action()) {
          case Action.JobCall job -> job.params();
          case Action.PythonProgram python -> PythonKeys.writeParams(python);
          default -> Map.of();
        };
    return params.isEmpty() ? null : params;
  }

  private static Optional<Map<String, String>> nestedParams(Fields task, String key) {
    YamlNode node = task.node(key).orElseThrow();
    if (node instanceof YamlNode.Mapping map
        && map.entries().stream()
            .map(YamlNode.Entry::value)
            .anyMatch(
                value ->
                    !(value instanceof YamlNode.Scalar)
                        && YamlJson.flatten(value).text().contains("${"))) {
      task.report(
          key,
          ErrorCode.JOB_INVALID_VALUE,
          "has a reference inside a list or a map; write it as JSON text, as in '[${params.a | json}]'");
    }
    if (key.equals(PARAMS.name())
        && PythonKeys.areIn(task)
        && node instanceof YamlNode.Mapping map) {
      node = PythonKeys.withNullsAsText(map);
    }
    return Optional.of(task.variables(key, YamlJson.flattenValues(node), Bounds.PARAMS_MAX));
  }

  private static Object items(FanOut each) {
    return each.over().isEmpty() ? each.items() : "${" + each.over() + "}";
  }

  private static @Nullable Object sql(TaskSpec task) {
    if (!task.files().sqlFile().isEmpty()) {
      return SQL_SOURCE.write(task.files().sqlFile());
    }
    return task.action() instanceof Action.Database database
            && !database.loadsFile()
            && !database.target().replicates()
            && !(database instanceof Action.Checks)
        ? database.sql().text()
        : null;
  }
}
