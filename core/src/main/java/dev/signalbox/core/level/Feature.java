package dev.signalbox.core.level;

/**
 * A command, stored field or behavior, with the {@link FeatureLevel} that introduced it. A cluster
 * may use it only from that level on, when all its servers and workers support it.
 */
public enum Feature {
  /** References such as {@code ${vars.NAME}} are literal text at earlier levels. */
  REFERENCES(FeatureLevel.L2, "references to variables, secrets and task outputs"),
  SILENT_ATTEMPTS(FeatureLevel.L2, "attempts that record whether they wrote output"),

  /** Level 1 had these options too, but level 2 ignores them. */
  SQL_OPTIONS(FeatureLevel.L3, "the SQL options \"parallel\" and \"retry: statement\""),
  RECORDED_LEVEL(FeatureLevel.L3, "the feature level in snapshots"),
  WORKER_POLICY(FeatureLevel.L3, "draining"),
  SERVER_ALERTS(FeatureLevel.L3, "alerts for servers"),
  /**
   * The token with which a client reads a run includes the run's creation time. Without it, an old
   * token could read a different run that got the same id after a backup was restored.
   */
  DATED_TOKENS(FeatureLevel.L3, "tokens with their run's creation time"),
  FILES(FeatureLevel.L3, "artifacts, large assets, and assets in the working directory"),
  MANUAL_RUN_WINDOWS(FeatureLevel.L3, "windows for manual runs of scheduled jobs"),
  /**
   * A paused job records when it was resumed, so its {@code catchup} policy applies to all runs
   * missed during the pause. At earlier feature levels, runs due in the last minute of the pause
   * bypass that policy.
   */
  RESUME_TIMES(FeatureLevel.L3, "the time at which a job was resumed"),
  REJECTED_ALERTS(FeatureLevel.L3, "alerts that a receiver has rejected"),
  AUTH(FeatureLevel.L3, "authentication and security settings"),
  JOB_RESULTS(FeatureLevel.L3, "the last success of each job"),
  /**
   * Reduces the overhead of many workers: commands that assign tasks list the workers to skip
   * instead of those to use, and workers renew their leases less often.
   */
  LARGE_CLUSTERS(FeatureLevel.L3, "placement and lease renewal for many workers"),

  /** At earlier levels, a command that a follower resends may be applied twice. */
  FORWARDED_COMMANDS(FeatureLevel.L4, "forwarded commands that take effect once"),
  /**
   * A retry submits the whole job, with the earlier task results to reuse. At earlier feature
   * levels, it contains only the tasks that run again, copied from the earlier run.
   */
  REUSED_RESULTS(FeatureLevel.L4, "retries with the current version, and runs of single tasks"),
  /**
   * A job that depends on another job (the job file key {@code after}) waits for the upstream runs
   * by their data windows. Earlier feature levels compare scheduled times instead, and keep waiting
   * for an upstream run that was cancelled in favor of a newer one.
   */
  WINDOW_DEPENDENCIES(FeatureLevel.L4, "dependencies between jobs by their windows"),
  /** At earlier levels, all runs of a job share one failure status. */
  KEYED_FAILURES(FeatureLevel.L4, "alerts for each concurrency key and backfill"),
  BACKFILL_PARAMS(FeatureLevel.L4, "parameters for backfills"),
  EXPRESSIONS(FeatureLevel.L4, "typed parameters, and references with fields, defaults or filters"),
  CONTROL_FLOW(FeatureLevel.L4, "the task keys, trigger rules and waits of release 0.4.0"),
  POOLS(FeatureLevel.L4, "pools, task priorities and limits on parallel tasks"),
  APPROVALS(FeatureLevel.L4, "approvals"),
  TASK_STATE(FeatureLevel.L4, "task state"),
  CALENDARS(FeatureLevel.L4, "calendars in schedules"),
  JOB_METADATA(FeatureLevel.L4, "a job's description, owner and tags"),
  PYTHON_TASKS(FeatureLevel.L4, "Python and dbt tasks"),
  ENVIRONMENTS(
      FeatureLevel.L4,
      "data sources of namespaces and commands, and variables in data sources, images and defaults"),
  GIT_SYNC(FeatureLevel.L4, "deployment from git"),
  JOB_RETENTION(FeatureLevel.L4, "a job's own retention"),
  COLUMN_BATCHES(FeatureLevel.L4, "results that are stored by columns"),
  LOG_TIMES(FeatureLevel.L4, "the times of log lines"),
  COPYING(FeatureLevel.L4, "SQL tasks that copy their result"),
  DATASETS(FeatureLevel.L4, "datasets"),
  WEBHOOKS(FeatureLevel.L4, "webhooks"),
  OPEN_LINEAGE(FeatureLevel.L4, "OpenLineage events"),
  INITIALLY_PAUSED(FeatureLevel.L4, "jobs that start paused, and skipping missed times"),
  QUOTAS(FeatureLevel.L4, "quotas and worker pools"),
  WORKER_CAPABILITIES(FeatureLevel.L4, "placement by OS user"),
  SCHEDULED_BACKUPS(FeatureLevel.L4, "scheduled backups"),
  OBJECT_STORAGE(FeatureLevel.L4, "output in object storage"),
  RUN_NOTES(FeatureLevel.L4, "notes on runs"),
  CA_ROTATION(FeatureLevel.L4, "renewing or replacing the CA"),
  NARROW_ROLES(FeatureLevel.L4, "the roles for backups and metrics"),
  /**
   * A new run that cancels and replaces an older one is accepted even if the quota of live runs is
   * full. A webhook request with an identical body is a duplicate only while the first one's run is
   * live. Earlier feature levels reject such a run, and ignore such a request for a day.
   */
  RUN_ADMISSION(FeatureLevel.L5, "replacing runs at a quota, and webhooks with equal bodies"),
  /**
   * Declared parameter types apply in all references, conditions read the values that a task has
   * stored between runs, and arithmetic on a run's times follows daylight saving. At earlier
   * feature levels, only conditions use declared types, conditions read the task's initial values,
   * and times keep their UTC offset.
   */
  TYPED_VALUES(FeatureLevel.L5, "declared types in all references, and time zones of run times"),
  /**
   * Retries and backfills use their own copy of the values that a task stores between runs, such as
   * a watermark. At earlier feature levels, they read the latest values. Those levels also show a
   * repeating task the outputs of its failed attempts, and do not always stop later tasks when an
   * approval in a nested job is rejected.
   */
  RECOVERY(FeatureLevel.L5, "retries that restore task state, and runs from an earlier run"),
  STATE_KEYS(FeatureLevel.L5, "state-key"),
  RENAMES(FeatureLevel.L5, "renamed-from"),
  /**
   * Dataset triggers, scheduled runs, backfills and {@code wait-for} tasks share one rule for when
   * their input data is ready. At earlier feature levels, each has its own.
   */
  READINESS(FeatureLevel.L5, "releasing waits, and backfills that wait for their inputs"),
  CHECKS(FeatureLevel.L5, "checks and descriptions of datasets"),
  TASK_EVENTS(FeatureLevel.L5, "events that tasks send"),
  FILE_FORMATS(FeatureLevel.L5, "the keys of load"),
  REQUIREMENTS(FeatureLevel.L5, "requirements of commands and scripts"),
  DBT_GRAPH(FeatureLevel.L5, "dbt's graph, and its further commands and keys"),
  COMMIT_DETAILS(FeatureLevel.L5, "the authors of commits, and rollbacks that stay synced"),
  SEPARATE_RUNS(FeatureLevel.L5, "tasks that wait for a separate run"),
  DATASET_WAIT_TIMES(FeatureLevel.L5, "waiting for a dataset at a given time"),
  TASK_VARIABLES(FeatureLevel.L5, "reads-vars and sets-vars"),
  FAILURE_ARTIFACTS(FeatureLevel.L5, "artifacts-always"),
  AIRFLOW_SCHEDULES(FeatureLevel.L5, "backfill-start, and dst: airflow"),
  RESOURCES(FeatureLevel.L5, "resources, their quotas and their usage"),
  POD_TEMPLATES(FeatureLevel.L5, "named pod templates"),
  /**
   * Each namespace has a memory budget for its part of the replicated state. At earlier feature
   * levels, most kinds of state have a fixed limit that all namespaces share.
   */
  STATE_BUDGET(FeatureLevel.L5, "the state budget, and clearing the state of a whole job"),
  IDENTITY(FeatureLevel.L5, "identity tokens for tasks"),
  SECRET_STORES(FeatureLevel.L5, "secrets from external stores"),
  SETTINGS_VERSIONS(FeatureLevel.L5, "commands that depend on the security settings"),

  /**
   * A job can keep the behavior of release 0.4, and an upgrade from that release selects it for
   * existing jobs, runs and backfills. At earlier feature levels, an upgrade changes their
   * behavior.
   */
  JOB_RULES(FeatureLevel.L6, "the job key \"rules\""),
  TASK_TYPES(FeatureLevel.L6, "the task types of extensions"),
  PLANNED_PLACEMENT(FeatureLevel.L6, "task assignments by the leader"),
  STOP_ON_ERROR(FeatureLevel.L6, "scripts that stop at a failed command"),
  STRICT_REFERENCES(FeatureLevel.L6, "references in SQL, and to a run's job, URL and errors"),
  EXACT_LISTS(FeatureLevel.L6, "typed SQL outputs and lists"),
  ACCUMULATED_ARTIFACTS(FeatureLevel.L6, "the artifacts of all repetitions"),
  LARGE_LISTS(FeatureLevel.L6, "large task outputs and loops, and env-as-files"),
  TASK_GROUPS(FeatureLevel.L6, "inline jobs, and the outputs of a job"),
  DISPLAY_KEYS(FeatureLevel.L6, "a task's description and group, and long job descriptions"),
  CONNECTIONS(FeatureLevel.L6, "connections other than databases, and the options of a database"),
  OWN_EVENT_IDS(FeatureLevel.L6, "event ids that belong to their sender"),
  LOAD_OPTIONS(FeatureLevel.L6, "more keys of \"load\""),
  COPY_OPTIONS(FeatureLevel.L6, "replication, and more keys of \"into\""),
  DATASET_FACTS(FeatureLevel.L6, "the kinds and keys of datasets, and repairing them"),
  BACKFILL_STATE(FeatureLevel.L6, "backfills that advance task state"),
  LOOKUPS(FeatureLevel.L6, "lookups by running tasks"),
  RECOVERABLE_TASKS(FeatureLevel.L6, "recoverable tasks"),
  CONTINUED_SCHEDULES(FeatureLevel.L6, "continuing a schedule after a given time"),
  PREVIOUS_WINDOWS(FeatureLevel.L6, "waits for the previous window"),
  REQUEUED_ATTEMPTS(FeatureLevel.L6, "attempts that wait for a secret store without a slot"),
  STORE_OPTIONS(FeatureLevel.L6, "a store's STS address, and spaces in the paths of secrets"),
  STORAGE_REQUESTS(FeatureLevel.L6, "sizes for the resource ephemeral-storage"),
  CLUSTER_FILES(FeatureLevel.L6, "applying a cluster file"),
  TRACE_CONTEXT(FeatureLevel.L6, "the trace context of a run"),
  ELASTIC_WORKERS(FeatureLevel.L6, "drain deadlines, and workers that deregister"),
  DISCARDED_WORK(FeatureLevel.L6, "teardowns that discard the work of other tasks"),

  STATE_PATCHES(FeatureLevel.L7, "large task state that is stored as its changes"),
  /**
   * An upgrade from release 0.5 or earlier marks existing jobs, runs and backfills, which then keep
   * that release's behavior. Feature level 6 gives its own rules to all of them.
   */
  JOB_ORIGINS(FeatureLevel.L7, "\"rules: 0.6\""),
  /** At earlier levels, approvals and timers need a worker that has their labels, and slots. */
  PASSIVE_WAITS(FeatureLevel.L7, "approvals and timers on any server"),
  EMPTY_KEYS(FeatureLevel.L7, "declaring the keys of a window empty"),
  WARNINGS(FeatureLevel.L7, "the warnings of tasks"),
  FAILURES(FeatureLevel.L7, "alerts for each piece of work"),
  WARNING_ALERTS(FeatureLevel.L7, "the alert \"warning\""),
  STRICT_JOBS(FeatureLevel.L7, "\"strict\""),
  TABLE_FILTER(FeatureLevel.L7, "the filter \"table\""),
  CONNECTION_ALIASES(FeatureLevel.L7, "\"connections\" as a map"),
  SECRET_OUTPUTS(FeatureLevel.L7, "\"secret-outputs\""),
  FILE_SELECTION(FeatureLevel.L7, "the keys of \"load\" for formats, archives and deliveries"),
  WRITTEN_FILES(FeatureLevel.L7, "the keys of \"into\" for formats, encryption and existing files"),
  REFRESH_TOKENS(FeatureLevel.L7, "connections with a refresh token"),
  CONNECTION_POLICIES(FeatureLevel.L7, "policies with the engine connections, or with directories"),
  FAIL_FAST(FeatureLevel.L7, "\"fail-fast\""),
  ITEM_REFERENCES(FeatureLevel.L7, "fields in quotes, and conditions on a loop's item"),
  MISSING_TABLES(FeatureLevel.L7, "\"allow-missing-table\""),
  REPLICA_OPTIONS(FeatureLevel.L7, "the keys of \"replicate\" for columns, rows and verification"),
  CHECKPOINTS(FeatureLevel.L7, "checkpoints");

  private final FeatureLevel since;
  private final String description;

  Feature(FeatureLevel since, String description) {
    this.since = since;
    this.description = description;
  }

  public FeatureLevel since() {
    return since;
  }

  public boolean predatesLevel6() {
    return since.isBelow(FeatureLevel.L6);
  }

  /** A noun phrase for error messages. */
  public String description() {
    return description;
  }
}
