package dev.signalbox.core.warning;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The hazards that Signalbox warns of, in the order of their ids. docs/reference/warnings.md is
 * generated from this table. A released id never changes.
 */
public enum WarningCode {
  // spotless:off
  AIRFLOW_CHANGED_SCHEDULE("airflow.changed-schedule", "the DAG's schedule is no longer its job's", "import the DAG again"),
  AIRFLOW_LOST_CHANGE("airflow.lost-change", "a new or changed file in the project reaches no later run, or two parallel tasks have changed one file", "keep the file outside the project, or give the tasks separate files"),
  AIRFLOW_MISSING_ENV("airflow.missing-env", "a task reads an environment variable that the importing shell had, but its job lacks", "import the DAG again with `--env-file`"),
  AIRFLOW_MISSING_HISTORY("airflow.missing-history", "a task reads earlier runs or their XCom values, and none are recorded", "check the result; a switch-over brings Airflow's history"),
  AIRFLOW_MISSING_XCOM("airflow.missing-xcom", "a task reads the XCom values of a failed task, which could not store them, or of parallel map indexes", "check the result; retry the failed task, or pass `map_indexes`"),
  AIRFLOW_NOT_TRIGGERED("airflow.not-triggered", "a task has triggered a DAG and then skipped itself, so that DAG was not started", "trigger the DAG in a task of its own"),
  AIRFLOW_OLD_VARIABLES("airflow.old-variables", "the DAG no longer loads, so its callbacks got the variables of its import", "correct the variables, or import the DAG again"),
  CHECK_WARNED("check.warned", "a [check](../guides/datasets.md#checks) that only warns has found rows", "correct the data, or change the check"),
  CONDITION_INCOMPARABLE("condition.incomparable", "a condition tests whether an empty value is below a limit, or whether a list equals a single value, which is always false", "give the value a default, test for `\"\"` first, or compare one item"),
  CONNECTION_TOKEN_ROTATED("connection.token-rotated", "an OAuth provider has replaced the refresh token in `oauth.refresh_token`, which may now be invalid", "use the option [`refresh-token`](../guides/connections.md#oauth)"),
  COPY_CLEANUP("copy.cleanup", "the copy has committed, but could not drop a table that it no longer needs", "drop the table that the message names"),
  COPY_CODE_PAGE("copy.code-page", "SQL Server may replace characters that are outside a column's code page", "make the column NVARCHAR, or give it a UTF-8 collation"),
  COPY_COLUMN_TYPE("copy.column-type", "a column could not get the source's new type, because of a row in the table", "correct that row"),
  COPY_KEY_SPELLING("copy.key-spelling", "a merge has found two spellings of one key", "check the rows that the message names"),
  COPY_LONG_NUMBER("copy.long-number", "numbers of more than 15 digits were written to a workbook as text", "round them in the query"),
  COPY_LOST_DEFINITION("copy.lost-definition", "the table was created anew, without its defaults, constraints and grants", "restore them, and set `rules: 0.5` or later"),
  COPY_MISSING_COLUMN("copy.missing-column", "a column of the table is not in the input, so it is NULL; for JSON, only if the field looks renamed", "add it to the input, or drop it from the table"),
  COPY_MISSING_HISTORY("copy.missing-history", "the table is new or empty, although earlier runs should have filled it", "clear the task's state, or backfill the job"),
  COPY_NO_SHARED_COLUMN("copy.no-shared-column", "the input has no column in common with the table that it replaces", "check that the input is the right one"),
  COPY_NO_STAGING("copy.no-staging", "the rows went straight into the table, so a failure or a failed check cannot undo them", "allow the data source's user to create tables"),
  COPY_OMITTED_FIELD("copy.omitted-field", "JSON items lack a field, so a merge has kept or cleared values that it may not be meant to", "set [`omitted`](../guides/http.md#omitted-fields) in `into`"),
  COPY_ON_CONFLICT("copy.on-conflict", "the table's ON CONFLICT clause may have dropped rows", "use `mode: merge`, or remove the clause"),
  COPY_SEQUENCE("copy.sequence", "a column's sequence could not be advanced past the copied values", "advance it in the database"),
  DATASET_CHANGED("dataset.changed", "an input changed while the run waited for its approval", "repair the job after the run"),
  DATASET_INCOMPLETE("dataset.incomplete", "an input lacks the data of a failed run, which had moved its file or advanced its state", "retry that run, or dismiss it"),
  DATASET_NOT_READY("dataset.not-ready", "the run started although a job or dataset that it waits for was not ready", "run `signalbox repair JOB` once the input is complete"),
  DATASET_OUTDATED("dataset.outdated", "an input is outdated, or has changed since the reused tasks ran", "run the `signalbox repair` command in the message"),
  DATASET_OVERWRITTEN("dataset.overwritten", "a run with older inputs may have overwritten this run's results", "run `signalbox repair JOB`"),
  DBT_EMPTY_SELECTOR("dbt.empty-selector", "a part of `select` or `exclude` matches no node", "correct or remove that part"),
  DBT_EMPTY_VARIABLE("dbt.empty-variable", "a job parameter without a value has replaced the default of dbt's variable", "give the parameter a default"),
  DBT_FALSE_TEXT("dbt.false-text", "a condition tests a variable that is the text `false`, which is true in Jinja", "give the parameter `type: boolean`, or compare the variable with a text"),
  DBT_KEPT_ROWS("dbt.kept-rows", "a retry builds an incremental model again, which keeps the rows of the earlier attempt", "if those rows are wrong, run the model with `full-refresh`"),
  DBT_SAME_SCHEMA("dbt.same-schema", "the task replaces relations of the job that is its `state`", "give the task another `schema`, unless it deploys"),
  DBT_TEST_WARNED("dbt.test-warned", "a dbt test has the status `warn`, or a source is older than its `warn_after`", "correct the data, or change the test"),
  EVENT_DROPPED("event.dropped", "events were dropped, because another task had sent the same id", "use `version: 2`, or set `own-event-ids`"),
  FILE_MISPLACED("file.misplaced", "an artifact's path starts with the `workdir` of a task that receives it, so it arrives one level too deep", "give both tasks the same `workdir`"),
  FILE_REMATCHED("file.rematched", "a move has put a file where the pattern of its job's `load` or `on` finds it again", "archive files outside that pattern"),
  FILE_REPLACED("file.replaced", "a move has replaced a file that had other content, or the items of a loop write one file", "set [`if-exists`](../guides/remote-files.md#existing-files)"),
  FILE_SKIPPED_MEMBERS("file.skipped-members", "members of a zip archive do not match `member`, and a move deletes them, or no member is read", "correct `member`; to keep the archive, move it without `unzip`; otherwise accept the code"),
  FILE_UNFINISHED("file.unfinished", "a file was read although it kept changing, looks cut off, or could not `settle` within half of the timeout", "check that it is complete; for a file that always changes, use a connection with `settle=0s`"),
  FILE_UNREAD("file.unread", "a move has taken a file that arrived or changed after an upstream task read its folder, or a watcher ignores a file that came back", "process that file; move the upstream task's `files` instead of a pattern"),
  HTTP_DROPPED_ITEMS("http.dropped-items", "a request with `repeat` had items in an earlier repetition, which `into` does not load", "use `pages`, or set `partial` if only the last response counts"),
  HTTP_ERROR_BODY("http.error-body", "a response with a status of success reports an error, or is a web page in place of a data file", "set [`error`](../guides/http.md#errors-with-status-200)"),
  HTTP_LONG_RESPONSE("http.long-response", "a response is binary or has more than 64 KiB, and was not saved", "set `save` or `log`"),
  HTTP_MORE_PAGES("http.more-pages", "the task may have read only a part of a list", "add or correct [`pages`](../guides/http.md#pages), or set `partial`"),
  HTTP_NULL_FIELD("http.null-field", "an output is null, because a field above it in the response is", "end its path with `?` if that is expected"),
  HTTP_OTHER_ADDRESS("http.other-address", "a redirect or link has led to an address that the namespace's policy does not list", "add the address to the policy"),
  HTTP_REPEATED_ITEM("http.repeated-item", "several pages had different items with the key of the merge, and the last was kept", "if that key identifies an item, set it as `key` in `http` too"),
  LOAD_COLUMN_CHOICE("load.column-choice", "a column that `load` selects or renames is not in the file", "correct the name, or the file"),
  LOAD_DATE_FORMAT("load.date-format", "values do not have the `date-format`, so they were loaded as text", "correct the format, or the file"),
  LOAD_EMPTY("load.empty", "a file has no content, not even a header, or a missing file has replaced existing rows", "check the delivery, or set `allow-empty`; with `strict`, the run fails and the rows stay"),
  LOAD_ERROR_CELL("load.error-cell", "a cell with an error, such as `#N/A`, was loaded as NULL", "correct the workbook, or list the error in `nulls`"),
  LOAD_FOOTER("load.footer", "lines of the file look like totals or notes, or its footer looks like a row", "set `footer`"),
  LOAD_HEADER("load.header", "a line that repeats or resembles the file's header was loaded as a row, or the skipped lines before the header look like rows", "set `infer-formats: true`, without `footer: 0`; or set `skip`"),
  LOAD_HIVE("load.hive", "a load has left out partition columns, or has read uncommitted files of Spark or Hive", "set `hive: true`, or `hive: false` to keep this result"),
  LOAD_LONG_LIST("load.long-list", "a load has read too many files to list them for later tasks, so a move may take files that it has not read", "load fewer files in one task"),
  LOAD_MERGED_CELLS("load.merged-cells", "the number in a merged cell is only in its first row", "set `merged`"),
  LOAD_NUMBER_FORMAT("load.number-format", "values that may be codes, lists or shortened numbers were read as numbers", "set `types` or `decimal`"),
  LOAD_OLDER_FILE("load.older-file", "a file that arrived later than another replaces its rows or has some of its keys, and has an earlier or the same time, or an earlier date in its name", "if it is the correction, give it a current time; otherwise dismiss the run, or accept the code"),
  LOAD_REPEATED("load.repeated", "the file, or another version of it, was appended before, or an original is merged again over its correction", "correct the rows; for an append, set [`once`](../guides/remote-files.md#corrections-and-repeated-files), or merge"),
  LOAD_TIME_PRECISION("load.time-precision", "times were cut to their column's microseconds", "give the column a type in `types`, or accept the code"),
  LOOP_MIXED_ROWS("loop.mixed-rows", "a loop's query has returned one row for some items and several for others, so its output mixes values and lists", "aggregate the rows into an array, as with `array_agg`"),
  LOOP_SKIPPED_ITEM("loop.skipped-item", "an item of a loop has skipped itself, so a later task does not run for the other items either", "give that task `when: none-failed`, or `[none-failed, none-skipped]` to keep this result"),
  ML_POSITIVE_CLASS("ml.positive-class", "the positive class differs from the previous version's, or may not be the one that is weighted", "set `model.positive_class` or `model.class_weights`"),
  ML_STORED_TABLE("ml.stored-table", "a stored model or result could not be recognized, read or marked", "follow the message"),
  ML_VALIDATION("ml.validation", "the model does not beat its baseline, or its validation may use rows that it has seen", "check the features, and validate on new rows"),
  NOTIFY_INSECURE("notify.insecure", "a mail was sent although its server's TLS could not be verified", "set the connection's option `ca` or `starttls`"),
  NOTIFY_SHORTENED("notify.shortened", "a message was too long for its chat service, and was shortened", "send less, or attach a file to a mail"),
  PATH_EMPTY_VALUE("path.empty-value", "an empty value has turned a location or URL into that of its parent", "skip the task with `if`, or allow it with a default, as in `${params.folder:-}`"),
  PYTHON_CHANGED_ARGUMENT("python.changed-argument", "a Python task has changed its argument, and a later task gets the unchanged value", "return the changed value"),
  PYTHON_COMPILE_TIME_CHANGE("python.compile-time-change", "a job's function has changed a variable of a module or class when it was compiled, which does not happen in a run", "pass the value as an argument, or use [steps](../guides/steps.md)"),
  PYTHON_COMPILE_TIME_WORK("python.compile-time-work", "a job's function has used files, a database, the network or a program when it was compiled, which no run repeats", "move that into a task, or use [steps](../guides/steps.md)"),
  PYTHON_LOOP_CONTINUED("python.loop-continued", "a loop of a Python job has continued after a failed item, which Python's would not", "check the order of the results; to stop at a failure, set `strict` or use [steps](../guides/steps.md)"),
  PYTHON_LOST_VALUE("python.lost-value", "a part of a Python task's result does not reach later tasks", "return a type that keeps it"),
  PYTHON_NOT_INSTALLED("python.not-installed", "the requirements are installed, but the project itself could not be", "correct the project's build, as the message says"),
  PYTHON_ONE_ROW("python.one-row", "a Python job has used the letters or keys of a query's only row, where several rows would be a list", "write `RESULT.column(\"NAME\")` for the rows, or `str()` or `dict()` for the one value"),
  PYTHON_OTHER_INDEX("python.other-index", "uv has installed from another index than `PIP_INDEX_URL`", "give uv's variable the same index, or unset one of them"),
  PYTHON_PASSED_AS_PATH("python.passed-as-path", "a function's text is too long for an output, so tasks that are not Python functions get a file's path", "read that JSON file, or write the text to a file in `artifacts`"),
  PYTHON_SHARED_FILE("python.shared-file", "a Python task has written a file in its own or a temporary directory that another task names", "return its `Path`, or list it in `artifacts`"),
  PYTHON_SHARED_VARIABLE("python.shared-variable", "a Python task has changed a global or environment variable that another task reads", "return the value, or use [steps](../guides/steps.md)"),
  PYTHON_UNMAPPED_LIST("python.unmapped-list", "each call of a `map` gets a whole list, because no annotation says whether to map over it", "annotate the result as a list, or the parameter as one"),
  RELEASE_CHANGED_RESULT("release.changed-result", "an earlier release would have given the job another result", "check the result, and set [`rules`](../operations/upgrade.md#jobs-keep-their-rules)"),
  RELEASE_KEPT_RESULT("release.kept-result", "the job keeps the behaviour of an earlier release, and that has affected this run", "check the result, and set [`rules`](../operations/upgrade.md#jobs-keep-their-rules)"),
  REPEAT_OVERWRITTEN("repeat.overwritten", "a repetition replaces the file or table that an earlier one has filled", "put `${self.NAME:-0}` into the file's name, or append; if only the last one counts, set `artifacts-accumulate: false`"),
  REPEAT_STALE_OUTPUT("repeat.stale-output", "a later task reads an output that only an earlier repetition of a nested job has written", "write it in every repetition"),
  REPLICA_DIFFERS("replica.differs", "older rows differ from the source, because the source or the replica was changed without the cursor", "[verify](../guides/replication.md#verification) the replica or, if you edit it on purpose, accept the code"),
  REPLICA_MISSED_ROWS("replica.missed-rows", "rows had changed without their cursor, so the replica was wrong until this run", "[repair](../guides/replication.md#verification) the models that read it, and set `verify`"),
  REPLICA_OTHER_SOURCE("replica.other-source", "the replica was last written from another source or address", "give each source its own `schema` in `into`"),
  REPLICA_ROW_SECURITY("replica.row-security", "row-level security may hide rows of the source from the replication's user", "let the user bypass it, or set `row-security: true`"),
  REPLICA_STALE_MODELS("replica.stale-models", "earlier rows have changed, but the windows of the [models](../guides/replication.md#models) that have read them do not run again", "run the command in the message"),
  REPLICA_TABLE_GONE("replica.table-gone", "a replicated table has left the source, so its replica is not current", "drop the replica, or add the table to `exclude`"),
  REPLICA_UNTRACKED("replica.untracked", "the target has no table for the records of replicas, so a second source or a dropped table is not noticed", "let the user create tables in the replicas' schema"),
  REPLICA_UNUSED_KEY("replica.unused-key", "a table or column that a key of `replicate` names is not in the source", "correct or remove the name"),
  REPLICA_ZERO_DATE("replica.zero-date", "a column is text, because MySQL has a date such as 0000-00-00 in it", "set `zero-dates`"),
  RETRY_OTHER_PLAN("retry.other-plan", "the retry continues another retry, or cannot reuse a result", "nothing, unless you expected another plan"),
  RETRY_REPEATED_APPEND("retry.repeated-append", "an append runs again, although it may have committed", "check the table for doubled rows"),
  RETRY_REPEATED_WORK("retry.repeated-work", "the retry repeats work that another run has done", "check that the work is safe to repeat"),
  RETRY_STALE_RESULT("retry.stale-result", "the retry keeps a result although something that it depended on has changed", "retry that task too, or the whole run"),
  RETRY_TASK_STATE("retry.task-state", "a task's stored state is not the one that a clean run would read or leave", "check it with `signalbox state`"),
  RETRY_UNRELEASED("retry.unreleased", "the retry may not release the resources of an earlier run", "retry the teardown in that run"),
  RUN_LATE_INPUT("run.late-input", "a job that names this one in `after` has already run for the run's time, and does not become outdated", "backfill that job; to have `repair` do it, add this job's dataset to its `reads`"),
  RUN_MISSING_UPDATES("run.missing-updates", "the job reads `run.updates`, which is incomplete after a backlog, and empty in a backfill or repair", "process the rest by hand, or retry the failed run instead; for a backlog, read `run.updates_omitted` too"),
  RUN_OLDER_DATA("run.older-data", "a retry, a backfill or a run for an earlier time replaces a table that has a newer file's data, or may merge over it", "run the newer one again; dismiss a failure whose data is out of date; for a merge, set `time-column`"),
  RUN_REPEATED_TIME("run.repeated-time", "a job with `catchup: all` was deleted or lost its schedule, and now runs its times since `start` again", "check for duplicates; `job resume --skip-missed` skips the times that a paused job has left"),
  RUN_REQUESTS("run.requests", "no worker could meet the run's requests, so it got those of the job's new version", "nothing"),
  RUN_UNCODED("run.uncoded", "the warning was recorded before the cluster reached feature level 7", "follow the message"),
  RUN_UNKNOWN_KEY("run.unknown-key", "the run's key is not one of the job's keys", "correct the key, or add it to the job"),
  RUN_WINDOW("run.window", "the run's parameters do not give its whole window", "give `window_start` and `window_end`, or `tick`"),
  SECRET_SHORT("secret.short", "a secret output has fewer than 8 bytes, so logs and other outputs can show it", "keep it out of logs and outputs, and accept the code"),
  SHELL_NO_PIPEFAIL("shell.no-pipefail", "a script has a pipe, and its shell ignores failures before the last command", "install `bash` on the worker or in the image"),
  SQL_CHANGED_VALUE("sql.changed-value", "MySQL or MariaDB has cut, replaced or dropped a value instead of failing", "correct the value or the column's type, or use a strict `sql_mode`"),
  SQL_IGNORED_OPTION("sql.ignored-option", "an option in the data source's URL has no effect, although it could change the data", "correct the data source"),
  SQL_ONE_ARRAY("sql.one-array", "a query that builds an array for each row has returned one row, so that array's elements count as the rows", "aggregate the arrays into one list, or add `LIMIT 1` if the array is the list"),
  SQL_OPEN_TRANSACTION("sql.open-transaction", "the program ended in a transaction, which was rolled back", "end it with COMMIT"),
  STATE_BACKFILL("state.backfill", "a backfill's task state is not the job's, so rows may be loaded again", "set `backfill-state: true`, or correct the state"),
  STEP_AFTER_CLEAN_UP("step.after-clean-up", "[steps](../guides/steps.md#clean-up) are reused, although other code may have deleted their work", "check the result; do that in a step, and set its `undoes`"),
  STEP_OTHER_CALLS("step.other-calls", "an attempt has not made some calls of [steps](../guides/steps.md#what-is-reused) that an earlier one had finished, so it may have repeated their work with other arguments", "check for duplicates; read the clock and other changing inputs in a step"),
  STEP_OTHER_GLOBALS("step.other-globals", "a [step](../guides/steps.md#what-is-reused) is reused, although a global that it names had another value in the recorded call", "check the result; pass the value as an argument, or list it in `ignore`"),
  STEP_OUTDATED("step.outdated", "a [step](../guides/steps.md#what-is-reused) is reused, although one that had failed before it has now succeeded", "check the result; pass it the other step's result, or set `always=True`"),
  STEP_REPEATED("step.repeated", "a [step](../guides/steps.md) has run again, although an earlier attempt had done its work or a part of it", "correct what the message names, or set `always=True` if the step may repeat"),
  SYNC_HELD_BACK("sync.held-back", "a git sync has not applied some imported DAGs", "remove the reasons that the message names"),
  SYNC_MISSING_FILES("sync.missing-files", "a git sync has left out a submodule, a linked directory, or the content of a file in Git LFS or git-crypt", "commit the files themselves, or exclude them");
  // spotless:on

  private final String id;
  private final String cause;
  private final String remedy;

  WarningCode(String id, String cause, String remedy) {
    this.id = id;
    this.cause = cause;
    this.remedy = remedy;
  }

  public static Optional<WarningCode> find(String id) {
    return Stream.of(values()).filter(code -> code.id.equals(id)).findFirst();
  }

  /** It has a dot, which the codes that tasks choose themselves lack. */
  public String id() {
    return id;
  }

  public String cause() {
    return cause;
  }

  public String remedy() {
    return remedy;
  }

  public Warning of(String text) {
    return new Warning(id, "", text, 0);
  }

  /** Starts a note for a task's log, which also records it as a warning: see {@link LogWarning}. */
  public String prefix() {
    return "Warning [" + id + "]: ";
  }
}
