package dev.signalbox.core.error;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every error code of Signalbox, including those of the Python client and the shell scripts.
 * docs/reference/errors.md is generated from this table. The ids are public and are stored in the
 * state, so they never change.
 */
public enum ErrorCode {
  // spotless:off
  ALERT_CHANNEL_NOT_FOUND("SB-ALERT-404", Status.NOT_FOUND, Retry.NO, "the alert channel is not in the server's configuration", "list the channels with `signalbox alerts`"),
  APPROVAL_INVALID("SB-APPROVAL-400", Status.INVALID, Retry.NO, "the inputs of an [approval](../guides/waiting.md#approvals) are missing, unknown or invalid", "correct the input that the message names"),
  APPROVAL_NOT_OPEN("SB-APPROVAL-409", Status.CONFLICT, Retry.NO, "the task is no approval, has not opened yet, or has ended", "`signalbox why RUN` shows what the run waits for"),
  APPROVAL_REQUIRED("SB-APPROVAL-412", Status.CONFLICT, Retry.NO, "a mark would bypass an approval", "approve or reject it, or cancel the run"),
  ARGO_INVALID_TASK("SB-ARGO-400", Status.NONE, Retry.NO, "a task's path or the `kubernetes.pod` file contains `{{`", "remove it, or use `runs-on: kubernetes`"),
  ARGO_NOT_INSTALLED("SB-ARGO-404", Status.NONE, Retry.NO, "Argo Workflows is not installed in the Kubernetes cluster, or the namespace does not exist", "see [argo.md](../guides/argo.md#setup)"),
  ARGO_NO_WORKFLOW("SB-ARGO-409", Status.CONFLICT, Retry.NO, "the run cannot be suspended or resumed, because it has ended or has no workflow", "wait until it has started on Argo; to pause a job, use `job pause`"),
  ARGO_WORKFLOW_DELETED("SB-ARGO-410", Status.NONE, Retry.YES, "the workflow of a live run was deleted", "the task's retry policy applies"),
  ARGO_TOO_MANY_STEPS("SB-ARGO-413", Status.NONE, Retry.NO, "a run has more steps than its workflow can hold: 198 with Argo 4's default CRDs", "split the job, or use `runs-on: kubernetes`"),
  ARGO_FAILED("SB-ARGO-500", Status.NONE, Retry.NO, "Argo has failed a step or a workflow, or a step of an offloaded workflow got no pod in 30 minutes", "correct what Argo's message names, often the permissions of the pods' service account"),
  ARMADA_INVALID_CALL("SB-ARMADA-400", Status.NONE, Retry.NO, "a call of Armada's API has no request, several requests or a malformed one", "check the client's version"),
  ARMADA_CREDENTIALS_UNREADABLE("SB-ARMADA-403", Status.NONE, Retry.NO, "the password in `armada.password` or the certificates in `armada.ca` cannot be read", "set the variable, or name a PEM file with certificates"),
  ARMADA_JOB_SET_NOT_FOUND("SB-ARMADA-404", Status.NONE, Retry.NO, "the job set is not in the cache", "list the job sets with `signalbox armada sets`"),
  ARMADA_QUERY_TOO_LARGE("SB-ARMADA-413", Status.NONE, Retry.NO, "a call queries too many Armada jobs or job sets", "query fewer in each call"),
  ARMADA_NOT_CONFIGURED("SB-ARMADA-501", Status.NONE, Retry.NO, "an Armada command was sent to a server that is not configured for Armada", "start the server with `--armada.target HOST:PORT`, or select another server with --server"),
  ARMADA_UNAVAILABLE("SB-ARMADA-503", Status.NONE, Retry.YES, "the server cannot reach Armada to forward a call, or to look up the queue of a job", "check Armada, `armada.target` and the server's login to Armada"),
  ARMADA_JOB_SET_PENDING("SB-ARMADA-504", Status.NONE, Retry.YES, "`signalbox armada status` queried a job set that the server has not been able to read yet", "see the reason in the message; check Armada, and that `armada.user` may watch its queues"),
  ARMADA_CACHE_FULL("SB-ARMADA-507", Status.NONE, Retry.NO, "the Armada job set is not cached, and the cache is full", "raise `armada.jobs` and the server's heap, or shorten `armada.retention`"),
  ARROW_VALUE_UNFIT("SB-ARROW-422", Status.NONE, Retry.NO, "a result value does not fit the Arrow type of its column", "cast the column to text in the statement, or fetch the result in another format"),
  ASSETS_DISCARDED("SB-ASSET-410", Status.NOT_FOUND, Retry.NO, "the [assets](../guides/files.md#assets) of an old run are unavailable, because it ended before release 0.4.0 and the cluster has discarded that version of the job", "run the current version of the job, or retry with `--latest`"),
  AUDIT_LOG_FAILED("SB-AUDIT-500", Status.INTERNAL, Retry.NO, "a server cannot read or write its audit log", "use another server; see [audit.md](../operations/audit.md#failures)"),
  AUDIT_EXPORT_INCOMPLETE("SB-AUDIT-503", Status.NONE, Retry.YES, "an export may lack the latest entries of a server that is unreachable or cannot write, or entries that are still being copied", "try again, or add `--allow-incomplete`"),
  AUDIT_NOT_WRITTEN("SB-AUDIT-507", Status.NONE, Retry.NO, "the export file cannot be written; in an audit entry, a server has dropped entries", "check the path and the free disk space"),
  AUTH_INVALID("SB-AUTH-400", Status.INVALID, Retry.NO, "a token, role, lifetime or CA is invalid", "correct the value that the message names"),
  UNAUTHENTICATED("SB-AUTH-401", Status.UNAUTHENTICATED, Retry.NO, "credentials are missing, expired, revoked, forged or from another cluster, or the call does not use TLS", "run `signalbox login`; start a server or worker with a new `--join-token`"),
  FORBIDDEN("SB-AUTH-403", Status.FORBIDDEN, Retry.NO, "the caller lacks a [role](../operations/teams.md#roles), or is not the user who started this local server", "ask an admin for the role that the message names"),
  AUTH_NOT_FOUND("SB-AUTH-404", Status.NOT_FOUND, Retry.NO, "the token or node does not exist", "list them with `signalbox auth token list` or `auth node list`"),
  AUTH_CONFLICT("SB-AUTH-409", Status.CONFLICT, Retry.NO, "the cluster is not ready for this step of [securing it](../operations/security.md), or a change would break its quorum or lock out its last administrator", "do what the message says"),
  AUTH_LIMIT("SB-AUTH-429", Status.EXHAUSTED, Retry.NO, "the cluster has 50,000 tokens, or as many node identities", "revoke unused tokens; they stop counting after 7 days"),
  BACKFILL_INVALID("SB-BACKFILL-400", Status.INVALID, Retry.NO, "the backfill's time range does not fit the job's schedule", "correct --from and --to as the message says; `signalbox next JOB` shows the schedule"),
  BACKFILL_NOT_FOUND("SB-BACKFILL-404", Status.NOT_FOUND, Retry.NO, "the backfill does not exist, or ended long ago", "list the backfills with `signalbox backfill list`"),
  BACKFILL_CONFLICT("SB-BACKFILL-409", Status.CONFLICT, Retry.NO, "the backfill has already ended, overlaps a live backfill or run, or exceeds the limit on live backfills", "follow the instructions in the message"),
  BACKUP_INCOMPLETE("SB-BACKUP-206", Status.NONE, Retry.NO, "a backup lacks a database, or a database in it cannot be read; the rest can be restored", "fix the cause in the message, and [back up](../operations/backup.md#incomplete-backups) again"),
  BACKUP_INVALID("SB-BACKUP-400", Status.NONE, Retry.NO, "the file to restore is missing, damaged, encrypted to another key, or not a backup from this or an earlier release", "use another [backup](../operations/backup.md); nothing was changed"),
  BACKUP_CONFLICT("SB-BACKUP-409", Status.CONFLICT, Retry.NO, "a backup cannot be taken or a database restored now, or the data directory is not suitable for the command", "follow the instructions in the message"),
  RESTORE_FAILED("SB-BACKUP-500", Status.NONE, Retry.NO, "a restore or recovery did not finish", "fix the cause. Then delete a restored directory and restore again, or run the recovery again"),
  BACKUP_NOT_WRITTEN("SB-BACKUP-507", Status.NONE, Retry.NO, "the backup file cannot be written", "check its directory and the free space"),
  BUILD_INVALID_JDK("SB-BUILD-001", Status.NONE, Retry.NO, "SIGNALBOX_JAVA_HOME does not point to a JDK 25 or newer", "correct it or unset it"),
  BUILD_NO_JDK("SB-BUILD-002", Status.NONE, Retry.NO, "no JDK 25 or newer was found", "install one as the message says, or set JAVA_HOME"),
  BUILD_FAILED("SB-BUILD-003", Status.NONE, Retry.NO, "the build that `bin/signalbox` started failed", "read target/build.log; after a network failure, run the command again"),
  BUILD_JDK_DOWNLOAD_FAILED("SB-BUILD-004", Status.NONE, Retry.YES, "a JDK could not be downloaded", "follow the message, set SIGNALBOX_JDK_MIRROR, or install a JDK 25"),
  BUILD_STALE("SB-BUILD-005", Status.NONE, Retry.NO, "warning: the sources have changed, and the command runs the previous build", "run `./dev build` as the owner of the checkout"),
  BUILD_SERVER_STALE("SB-BUILD-006", Status.NONE, Retry.NO, "warning: a running server was started from an earlier build", "restart it; a local server exits after one idle minute"),
  BUILD_INVALID_SETTING("SB-BUILD-007", Status.NONE, Retry.NO, "SIGNALBOX_REBUILD or SIGNALBOX_JDK_DOWNLOAD has an invalid value", "use one of the values in the message"),
  BUILD_MISSING("SB-BUILD-008", Status.NONE, Retry.NO, "the checkout is not built, and this command cannot build it", "run `./dev build` as a user who can write to the checkout"),
  BUILD_JLINK_FAILED("SB-BUILD-010", Status.NONE, Retry.NO, "a warning: the JDK's `jlink` does not work, so the package has a larger runtime", "for a smaller one, set SIGNALBOX_JAVA_HOME to Temurin 25, or to a JDK that has jmods"),
  BUILD_PATH_HAS_COLON("SB-BUILD-011", Status.NONE, Retry.NO, "the installation's path contains a colon", "install in another directory"),
  BUILD_CACHES_FAILED("SB-BUILD-012", Status.NONE, Retry.NO, "the start-up caches of an installation could not be created", "run `lib/signalbox/bin/create-caches` as the installation's owner; Signalbox also works without them"),
  BUILD_INSTALL_FAILED("SB-BUILD-013", Status.NONE, Retry.NO, "the installer or `signalbox-setup` has an invalid option, or cannot change the machine as asked", "follow the message; `--help` lists the options"),
  CLI_INTERRUPTED("SB-CLI-130", Status.NONE, Retry.YES, "the command was interrupted", "run it again; `status` shows the state of a run"),
  CLI_USAGE("SB-CLI-400", Status.NONE, Retry.NO, "the command line is invalid", "see the command's --help"),
  CLI_INVALID_ADDRESS("SB-CLI-401", Status.NONE, Retry.NO, "--server or SIGNALBOX_SERVER is not an address", "write HOST:PORT, for example 127.0.0.1:7070"),
  CLI_INVALID_VALUE("SB-CLI-402", Status.NONE, Retry.NO, "a numeric option is out of range", "use a value in the range that the message gives"),
  CLI_OPTION_CONFLICT("SB-CLI-403", Status.NONE, Retry.NO, "an option conflicts with another option, or does not apply to this kind of run", "set it on the tasks in the job file, or omit it"),
  CLI_FILE_NOT_FOUND("SB-CLI-404", Status.NONE, Retry.NO, "the file does not exist", "check its name"),
  CLI_WRONG_PROGRAM("SB-CLI-406", Status.NONE, Retry.NO, "the server was started through the client program", "start it with bin/signalbox server"),
  CLI_DIRECTORY_DELETED("SB-CLI-407", Status.NONE, Retry.NO, "the current directory was deleted", "change to an existing directory, and run the command again"),
  CLI_WRITE_FAILED("SB-CLI-408", Status.NONE, Retry.NO, "standard output cannot be written, for example because its disk is full", "free some space, or redirect the output"),
  CLI_INVALID_PARAMETER("SB-CLI-409", Status.NONE, Retry.NO, "a required parameter is missing, or the job has no parameter of that name", "pass it with -p, or correct its name"),
  CLI_SEVERAL_RESULTS("SB-CLI-410", Status.NONE, Retry.NO, "several tasks return results at once, and the chosen --output format can hold only one", "use --json, or a job with one SQL task"),
  CLI_NO_EARLIER_VERSION("SB-CLI-411", Status.NONE, Retry.NO, "the job cannot be rolled back, because no earlier version is stored", "apply its file from version control"),
  CLI_FILE_TOO_LARGE("SB-CLI-413", Status.NONE, Retry.NO, "a file, a program or a script is too large", "split it, or run it from a [file](../guides/files.md#sql-files)"),
  CLI_FILE_TYPE("SB-CLI-415", Status.NONE, Retry.NO, "a file is not UTF-8 text, or its type cannot be determined", "convert it (`mariadb-dump --hex-blob` writes text); give it the extension .sql or .yaml"),
  CLI_NO_SCHEDULE("SB-CLI-416", Status.NONE, Retry.NO, "`next` was called for a job without a schedule", "add a `schedule` to its file"),
  CLI_SERVER_TOO_OLD("SB-CLI-426", Status.NONE, Retry.NO, "the server is older than the client and does not support the request", "upgrade and restart the server, or use the client of the server's version"),
  CLI_INTERNAL("SB-CLI-500", Status.NONE, Retry.NO, "a bug in the command-line program", "report it with the output of SIGNALBOX_DEBUG=1"),
  CLI_UNEXPECTED_RESPONSE("SB-CLI-502", Status.NONE, Retry.NO, "the response did not come from a Signalbox server", "check that the address is the gRPC port of a Signalbox server of this version"),
  CLI_UNREACHABLE("SB-CLI-503", Status.NONE, Retry.YES, "the server cannot be reached", "check --server or SIGNALBOX_SERVER, and that the server is running"),
  CLI_TIMEOUT("SB-CLI-504", Status.NONE, Retry.YES, "the server did not answer in time", "try again"),
  CLI_OUTCOME_UNKNOWN("SB-CLI-505", Status.NONE, Retry.CHECK_FIRST, "outcome unknown: the response to a submission or another change was lost, so it may have taken effect", "check the current state; or submit again with the request id in the message"),
  CLI_BUFFER_FULL("SB-CLI-507", Status.NONE, Retry.NO, "the rows of an attempt that may be retried cannot be buffered in the temporary directory", "free space there, or choose another directory with SIGNALBOX_CLI_OPTS=-Djava.io.tmpdir=DIR"),
  CLUSTER_FILE_INVALID("SB-CLUSTER-400", Status.INVALID, Retry.NO, "a [cluster file](../operations/teams.md#settings-in-git) is invalid, or applying it would lock out the last administrator; nothing has changed", "correct the file as the message says"),
  CLUSTER_NOT_MEMBER("SB-CLUSTER-403", Status.FORBIDDEN, Retry.NO, "an internal cluster call came from a non-member", "use the public API; to add a server, start it with `--join`"),
  CLUSTER_SERVER_NOT_FOUND("SB-CLUSTER-404", Status.NOT_FOUND, Retry.NO, "there is no server or worker with that id", "`signalbox cluster status` and `signalbox workers` list them"),
  CLUSTER_CONFLICT("SB-CLUSTER-409", Status.CONFLICT, Retry.NO, "the server to remove is still responding, or the chosen server cannot become the leader", "follow the instructions in the message"),
  CLUSTER_ALREADY_FOUNDED("SB-CLUSTER-410", Status.NONE, Retry.NO, "a server was started with `--join` on a data directory that already has its own cluster, or with a `bootstrap` directory that is not its cluster's", "omit the setting, or choose a new `--data-dir`"),
  CLUSTER_MEMBER_EXPECTED("SB-CLUSTER-411", Status.NONE, Retry.NO, "a new server was started without `--join` in place of a cluster member whose data directory was lost", "move the new directory away, and start with `--join`"),
  CLUSTER_SERVER_REMOVED("SB-CLUSTER-412", Status.NONE, Retry.NO, "a server was removed from its cluster, or its identity was revoked", "move its data directory away, and start it with `--join`"),
  CLUSTER_SERVER_STOPPED("SB-CLUSTER-413", Status.NONE, Retry.NO, "a command has the `--data-dir` of a stopped server that is secured or belongs to a cluster, or an `auth` command has that of a server that has never run", "start that server, or use `--server`"),
  CLUSTER_UNAVAILABLE("SB-CLUSTER-503", Status.UNAVAILABLE, Retry.YES, "no cluster member responds to a joining server, or the cluster has no leader", "start a member, or correct the addresses in `--join`; `signalbox cluster status` shows which servers are down"),
  CONFIG_UNKNOWN_KEY("SB-CONFIG-001", Status.NONE, Retry.NO, "a configuration key is unknown", "correct it as the message suggests"),
  CONFIG_INVALID_VALUE("SB-CONFIG-002", Status.NONE, Retry.NO, "a configuration value has the wrong type, is out of range, or conflicts with another value", "correct the value"),
  CONFIG_INVALID_FILE("SB-CONFIG-003", Status.NONE, Retry.NO, "the configuration file cannot be read, is not one YAML map, or sets a key twice", "correct the line that the message names"),
  CONFIG_INVALID_ARGUMENTS("SB-CONFIG-004", Status.NONE, Retry.NO, "the server's command line is invalid", "write options as --KEY VALUE"),
  CONNECTION_INVALID("SB-CONNECTION-400", Status.INVALID, Retry.NO, "an option of a [connection](../guides/connections.md) is invalid or missing", "correct what the message names; `signalbox connection kinds` lists the options"),
  CONNECTION_NOT_FOUND("SB-CONNECTION-404", Status.NOT_FOUND, Retry.NO, "the namespace has no such connection", "`signalbox connection list` shows them"),
  CONTAINER_OUTPUT_LOST("SB-CONTAINER-206", Status.NONE, Retry.NO, "part of the output of a container or pod is lost; the task's log shows where", "no action is needed; to prevent it, keep the worker running or write less output"),
  CONTAINER_ADOPTED("SB-CONTAINER-307", Status.NONE, Retry.NO, "a pod's worker was lost, and the task's next attempt adopts the pod", "no action is needed; no retry is used"),
  CONTAINER_REJECTED("SB-CONTAINER-400", Status.NONE, Retry.NO, "Docker or Kubernetes refuses to create or start the container, for example because of its user, mounts or network", "correct the setting that the message names"),
  CONTAINER_FORBIDDEN("SB-CONTAINER-403", Status.NONE, Retry.NO, "Kubernetes has denied a call for half a minute, or the kubeconfig has no valid credentials", "give the account [this role](../kubernetes-role.yaml), or correct the [credentials](../guides/containers.md#credentials)"),
  CONTAINER_IMAGE_NOT_FOUND("SB-CONTAINER-404", Status.NONE, Retry.NO, "a task's image is not on the worker and cannot be pulled", "check the image name and that the worker can reach the registry, or run `docker pull` on the worker"),
  CONTAINER_REMOVED("SB-CONTAINER-410", Status.NONE, Retry.YES, "a task's container was removed, or its node has rejected or lost it", "the task's retry policy applies"),
  CONTAINER_SECRET_TOO_LARGE("SB-CONTAINER-413", Status.NONE, Retry.NO, "a pod's program, files and secrets exceed the size limit of a Kubernetes Secret", "split the task, or put files into the image or a volume"),
  CONTAINER_PROGRAM_NOT_FOUND("SB-CONTAINER-422", Status.NONE, Retry.NO, "the program or the script's interpreter is not in the image", "correct the command, or use another image"),
  CONTAINER_FAILED("SB-CONTAINER-500", Status.NONE, Retry.NO, "a pod failed, and Kubernetes reports no exit status for its program", "read the message from Kubernetes"),
  CONTAINER_ENGINE_UNAVAILABLE("SB-CONTAINER-503", Status.CONFLICT, Retry.YES, "the Docker daemon or the Kubernetes API server is not responding, and container tasks are waiting for it", "check the daemon or API server; the tasks resume automatically"),
  CONTAINER_OUT_OF_MEMORY("SB-CONTAINER-507", Status.NONE, Retry.NO, "a container exceeded its memory limit", "raise `resources.memory`"),
  CONTEXT_FILE_INVALID("SB-CONTEXT-400", Status.NONE, Retry.NO, "the file of saved logins cannot be read or written", "correct it, or delete it and log in again"),
  CONTEXT_NOT_FOUND("SB-CONTEXT-404", Status.NONE, Retry.NO, "there is no such saved login", "list them with `signalbox context list`"),
  COPY_INVALID("SB-COPY-400", Status.NONE, Retry.NO, "a [copy](../guides/copying.md) cannot start: the result does not match the target, the file is malformed or ambiguous, or the target does not support the mode", "see the reason in the message"),
  COPY_FAILED("SB-COPY-500", Status.NONE, Retry.NO, "the target of a [copy](../guides/copying.md) rejected a value or failed", "change the value or the column that the message names, or retry the task"),
  DATASET_INVALID("SB-DATASET-400", Status.INVALID, Retry.NO, "a dataset update has an invalid name or window, or its fields are too large", "correct the value that the message names"),
  DATASET_NOT_FOUND("SB-DATASET-404", Status.NOT_FOUND, Retry.NO, "the dataset has no updates, and no registered job names it", "`signalbox dataset list` shows the datasets"),
  DATA_SOURCE_INVALID("SB-DATASOURCE-400", Status.INVALID, Retry.NO, "the name or URL of a [data source](../guides/connections.md#databases) is invalid, or a task cannot use it", "correct what the message names"),
  DATA_SOURCE_NOT_FOUND("SB-DATASOURCE-404", Status.NOT_FOUND, Retry.NO, "the namespace has no such data source", "`signalbox datasource list` shows them"),
  DISK_FULL("SB-DISK-507", Status.DISK_FULL, Retry.YES, "the data directory's disk is nearly full; running work continues, but submissions are rejected", "free space on that disk; a running server recovers automatically, and one that failed to start must be started again"),
  DRIVER_INVALID("SB-DRIVER-400", Status.NONE, Retry.NO, "a JDBC driver cannot be downloaded, verified or loaded", "install it again with `signalbox driver add`"),
  EXEC_INVALID_ARGUMENT("SB-EXEC-001", Status.NONE, Retry.NO, "an argument or environment variable cannot be passed to a program", "remove the NUL character, or the = in the name"),
  EXEC_INVALID_LIMIT("SB-EXEC-002", Status.NONE, Retry.NO, "a resource limit is not a non-negative number", "correct it"),
  EXEC_NO_WORKDIR("SB-EXEC-003", Status.NONE, Retry.NO, "the working directory does not exist on the worker; for a registered job with a shared directory, this is the directory of its file when it was applied", "create the directory, apply the job again from a permanent location, or set another `workdir`"),
  EXEC_PROGRAM_NOT_FOUND("SB-EXEC-004", Status.NONE, Retry.NO, "the program was not found on the worker", "install it there, or give its path"),
  EXEC_PERMISSION_DENIED("SB-EXEC-005", Status.NONE, Retry.NO, "permission to execute the program was denied", "set mode +x on the program and its directories"),
  EXEC_INVALID_FORMAT("SB-EXEC-006", Status.NONE, Retry.NO, "the file is not in an executable format for this machine", "begin a script with #!/bin/sh; build the program for this machine"),
  EXEC_OUT_OF_RESOURCES("SB-EXEC-007", Status.NONE, Retry.YES, "the worker is out of processes, descriptors or memory", "run fewer attempts at once, or raise its limits"),
  EXEC_START_FAILED("SB-EXEC-008", Status.NONE, Retry.NO, "the program could not be started for another reason", "look up the errno in the message"),
  EXEC_FILES_FAILED("SB-EXEC-009", Status.NONE, Retry.NO, "the attempt's files could not be created on the worker", "check the data directory's disk and permissions"),
  EXEC_SUPERVISOR_KILLED("SB-EXEC-010", Status.NONE, Retry.YES, "the task supervisor was killed, and the attempt's remaining processes were stopped", "find out what killed it, often the kernel's out-of-memory killer; the task's retry policy applies"),
  EXEC_REBOOTED("SB-EXEC-011", Status.NONE, Retry.YES, "the machine rebooted during the attempt, or the data directory is a copy of another", "the task's retry policy applies"),
  EXEC_JOURNAL_LOST("SB-EXEC-012", Status.NONE, Retry.CHECK_FIRST, "the task supervisor lost its journal, so the attempt's outcome is unknown", "check the data directory's disk"),
  EXEC_ARGUMENTS_TOO_LONG("SB-EXEC-013", Status.NONE, Retry.NO, "a program's arguments and environment variables exceed the system limit", "pass them in a file or as the task's input"),
  EXEC_SUPERVISOR_UNAVAILABLE("SB-EXEC-021", Status.NONE, Retry.YES, "the task supervisor does not answer", "read the `keeper.log` that the message names"),
  EXEC_SUPERVISOR_FAILED("SB-EXEC-022", Status.NONE, Retry.YES, "in `keeper.log`: the task supervisor killed its tasks and exited after an internal error", "report the error with that log; a new supervisor starts, and the retry policy of each task applies"),
  EXEC_SUPERVISOR_OUTDATED("SB-EXEC-023", Status.NONE, Retry.YES, "the task supervisor is from before an upgrade, and lacks a feature that the task uses", "drain the worker; the supervisor is replaced once it has no tasks"),
  EXEC_OUTPUT_LIMIT("SB-EXEC-030", Status.NONE, Retry.NO, "an attempt exceeded its output limit; the rest was dropped and counted", "raise output.max, or sql.output-max for a SQL program, or write less"),
  EXEC_INVALID_FRAME("SB-EXEC-031", Status.NONE, Retry.NO, "a program that must write framed output wrote something else", "this is a bug in that program; the remaining output is kept as log text"),
  EXEC_OUT_OF_MEMORY("SB-EXEC-032", Status.NONE, Retry.NO, "an attempt exceeded its [memory limit](../guides/limits.md#resources), or the machine ran out of memory", "raise `resources.memory`, or set `resources.memory-max` and `retries`"),
  EXEC_PROCESS_LIMIT("SB-EXEC-033", Status.NONE, Retry.NO, "an attempt exceeded its limit of processes and threads", "start fewer, or raise `resources.processes`"),
  PYTHON_INSTALL_FAILED("SB-EXEC-040", Status.NONE, Retry.YES, "the dependencies of a [Python](../guides/python-jobs.md#python-tasks) or dbt task could not be installed", "read the installer's output in the task's log"),
  PYTHON_CALL_INVALID("SB-EXEC-041", Status.NONE, Retry.NO, "a Python task's function is missing, does not accept its arguments, or returned a value that cannot be passed on", "correct `python`, `params` or the function"),
  DBT_FAILED("SB-EXEC-042", Status.NONE, Retry.NO, "a [dbt task](../guides/dbt.md) could not start, selected nothing, or has failed nodes", "correct what the message names, then use `retry --failed --latest`"),
  EXEC_EXTENSION_FAILED("SB-EXEC-043", Status.NONE, Retry.CHECK_FIRST, "a task of an [extension's type](job-file.md#types-of-extensions), such as `http`, has failed", "the message says why, and the task's log may have details"),
  EXEC_REQUEUED("SB-EXEC-307", Status.NONE, Retry.NO, "an attempt has only waited, and its task continues with a new one: its worker is leaving, or its secret store is available again", "no action is needed; no retry is used"),
  EXEC_DRAIN_DEADLINE("SB-EXEC-408", Status.NONE, Retry.YES, "an attempt was stopped at the deadline of its worker's [drain](../operations/workers.md#draining)", "give the task `retries`, or the drain a later deadline"),
  EXEC_INTERNAL("SB-EXEC-500", Status.NONE, Retry.YES, "an internal error ended a container or wait-for attempt", "report the error with the log of the worker; the retry policy of the task applies"),
  ENGINE_NOT_FOUND("SB-EXECUTOR-404", Status.NONE, Retry.NO, "a worker received a kind of task that it cannot run", "run the task on a worker that has the required engine"),
  FAKE_SCRIPT_INVALID("SB-FAKE-400", Status.NONE, Retry.NO, "a line in a fake task's script is invalid", "correct the line that the message names"),
  TOO_MANY_FETCHES("SB-FETCH-429", Status.EXHAUSTED, Retry.YES, "too many fetches are already waiting", "fetch without waiting, or try again later"),
  FILE_INVALID("SB-FILE-400", Status.INVALID, Retry.NO, "a path, an archive or a blob request is not valid, or an [artifact](../guides/files.md#artifacts) is a link or a special file", "correct it; pack links with `tar`"),
  FILE_NOT_FOUND("SB-FILE-404", Status.NOT_FOUND, Retry.NO, "a task did not write a declared artifact, or the run has no such artifact", "check the path, which is relative to the task's working directory; `signalbox artifacts RUN` lists the artifacts"),
  FILE_CHANGED("SB-FILE-409", Status.INVALID, Retry.NO, "a file changed during its transfer, two parallel tasks produce different files with the same path, or an artifact was overwritten in a shared directory", "stop the process that writes the file; rename one file, or use `artifacts-from`"),
  FILE_LOST("SB-FILE-410", Status.NOT_FOUND, Retry.NO, "the artifacts or large assets are missing from every server", "run the whole job again; for assets, apply the job again"),
  FILE_TOO_LARGE("SB-FILE-413", Status.TOO_LARGE, Retry.NO, "a job's assets or a task's artifacts exceed 16 GiB or 100,000 files", "use an object store or a volume"),
  FILE_NO_PREVIEW("SB-FILE-415", Status.INVALID, Retry.NO, "an artifact with a table is invalid or too large for a [preview](../guides/files.md#reports-and-previews), or the server cannot read it as the namespace's OS user", "download the file"),
  FILE_COPY_FAILED("SB-FILE-422", Status.NONE, Retry.NO, "files cannot be copied into or out of a container", "give it a writable working directory; a pod needs `sh` and `tar`"),
  FILE_PREVIEWS_BUSY("SB-FILE-429", Status.EXHAUSTED, Retry.YES, "the server is already preparing two previews of Parquet or Excel files", "retry in a moment"),
  FILE_IO_FAILED("SB-FILE-500", Status.INTERNAL, Retry.NO, "a file cannot be read or written", "check the disk and the permissions that the message names"),
  FILE_DAMAGED("SB-FILE-502", Status.INTERNAL, Retry.NO, "a stored blob does not match its hash", "delete the damaged copy, as the message says; the other copy is then used"),
  FILE_UNAVAILABLE("SB-FILE-503", Status.UNAVAILABLE, Retry.YES, "a server that has the files, or must store their second copy, is not responding", "tasks wait automatically; retry other calls"),
  HISTORY_WRONG_VERSION("SB-HISTORY-001", Status.NONE, Retry.NO, "a history file was written by another version", "start the version that the message names, or move the file away"),
  HISTORY_UNREADABLE("SB-HISTORY-002", Status.NONE, Retry.NO, "the history could not be read", "see the reason in the message; the server's log names the file"),
  HISTORY_AHEAD_OF_LOG("SB-HISTORY-409", Status.NONE, Retry.NO, "the data directory has finished runs that are not in its log, so part of the directory is missing or older than the rest", "restore the whole directory from one backup, or see [the replay check](../operations/upgrade.md#the-replay-check)"),
  HTTP_INVALID("SB-HTTP-400", Status.INVALID, Retry.NO, "the HTTP request has an invalid request line, header, parameter or path", "correct it as the message says"),
  HTTP_WRONG_ORIGIN("SB-HTTP-403", Status.FORBIDDEN, Retry.NO, "the request's Host or Origin does not match this server, so a web page on another site may have sent it", "use an IP address, or add the name to `http-hosts`"),
  HTTP_NOT_FOUND("SB-HTTP-404", Status.NOT_FOUND, Retry.NO, "the path does not exist", "see /openapi.json for the available paths"),
  HTTP_WRONG_METHOD("SB-HTTP-405", Status.METHOD_NOT_ALLOWED, Retry.NO, "the path does not support this method", "use a method listed in the message and in the `Allow` header"),
  HTTP_TIMEOUT("SB-HTTP-408", Status.NONE, Retry.YES, "a request took longer than 30 s to arrive", "send it faster, or in smaller batches"),
  HTTP_BODY_TOO_LARGE("SB-HTTP-413", Status.TOO_LARGE, Retry.NO, "a request's body is larger than 4 MiB", "split it, e.g. into several batches"),
  HTTP_WRONG_CONTENT_TYPE("SB-HTTP-415", Status.UNSUPPORTED_MEDIA_TYPE, Retry.NO, "the body's content type is not JSON", "send the header Content-Type: application/json"),
  IDENTITY_INVALID("SB-IDENTITY-400", Status.INVALID, Retry.NO, "a setting of the [identity issuer](../guides/identity.md) or of a secret store is invalid", "correct it as the message says"),
  IDENTITY_NO_ISSUER("SB-IDENTITY-404", Status.NOT_FOUND, Retry.NO, "the cluster does not issue identity tokens", "a cluster admin runs `signalbox identity set --issuer URL`"),
  INPUT_NOT_ACCEPTED("SB-INPUT-400", Status.INVALID, Retry.NO, "input was sent to a run whose task does not accept input", "submit the task with `input`"),
  INTERNAL("SB-INTERNAL-500", Status.INTERNAL, Retry.NO, "a bug or an I/O failure in the server", "search the server's log for the id in the message"),
  JOB_SYNTAX("SB-JOB-400", Status.INVALID, Retry.NO, "a job file is not valid YAML", "correct the line that the message names"),
  JOB_UNKNOWN_KEY("SB-JOB-401", Status.INVALID, Retry.NO, "a job file has an unknown key", "correct it as the message suggests"),
  JOB_WRONG_TYPE("SB-JOB-402", Status.INVALID, Retry.NO, "a value in a job file has the wrong type", "write it as the message says"),
  JOB_INVALID_VALUE("SB-JOB-403", Status.INVALID, Retry.NO, "a value in a job file is not allowed", "use a value in the range that the message gives"),
  JOB_UNKNOWN_NEED("SB-JOB-404", Status.INVALID, Retry.NO, "a task needs a task that does not exist", "correct the name as the message suggests"),
  JOB_MISSING_KEY("SB-JOB-405", Status.INVALID, Retry.NO, "a job file lacks a required key or value", "add it"),
  JOB_DUPLICATE("SB-JOB-406", Status.INVALID, Retry.NO, "a job file has a duplicate key", "remove one"),
  JOB_CYCLE("SB-JOB-407", Status.INVALID, Retry.NO, "task dependencies form a cycle", "remove one of the dependencies that the message lists"),
  JOB_UNSUPPORTED_YAML("SB-JOB-408", Status.INVALID, Retry.NO, "a job file has an unsupported YAML tag, is nested too deeply, or has several documents where one job is expected", "quote a value that starts with `!`, flatten the file, or register the jobs with `job apply`"),
  JOB_CHANGED("SB-JOB-409", Status.CONFLICT, Retry.NO, "someone else changed a registered job after it was read, so nothing was applied", "plan and apply again"),
  JOB_NOT_FOUND("SB-JOB-410", Status.NOT_FOUND, Retry.NO, "the registered job, or that version of it, does not exist", "`signalbox job list` shows the jobs, and `job history` shows a job's versions"),
  JOB_INVALID_REFERENCE("SB-JOB-411", Status.CONFLICT, Retry.NO, "`after` names an unregistered job, a job without a schedule, or forms a cycle; or a task's `job` is unregistered, runs the calling job, or does not accept the given `params`", "apply both jobs together, or correct `after`, `job` or `params` as the message says"),
  JOB_TOO_LARGE("SB-JOB-413", Status.INVALID, Retry.NO, "a job file, or something in it, is too large; aliases, defaults and `for-each` items count once for each use", "make it smaller, or move shared values to an asset"),
  JOB_APPLY_TOO_LARGE("SB-JOB-414", Status.TOO_LARGE, Retry.NO, "the changes of one apply exceed the size limit of a log entry", "apply the files in several batches, without `--prune`"),
  JOB_PYTHON("SB-JOB-415", Status.INVALID, Retry.NO, "a Python file does not compile to a job, or a task's function cannot be imported or called with its arguments", "correct the line that the message names"),
  TOO_MANY_JOBS("SB-JOB-429", Status.EXHAUSTED, Retry.NO, "the cluster has reached its limit on the number or total size of registered jobs", "delete some jobs"),
  LIVE_RUN_LIMIT("SB-LIMIT-429", Status.EXHAUSTED, Retry.YES, "the server has reached its limit on the number or memory of live runs", "wait for some runs to end"),
  LOG_IN_USE("SB-LOG-423", Status.NONE, Retry.NO, "another process is using the log directory", "stop it, or choose another data directory"),
  LOG_DAMAGED("SB-LOG-500", Status.NONE, Retry.NO, "the log is damaged, or entries are missing between the snapshot and the start of the log", "restore the data directory from a backup, or rebuild this server from another one"),
  LOG_WRONG_VERSION("SB-LOG-505", Status.NONE, Retry.NO, "the log was written by another version", "start the version that wrote it, or a newer one"),
  TOO_MANY_FAILED_LOGINS("SB-LOGIN-429", Status.EXHAUSTED, Retry.NO, "too many calls from one address have failed authentication", "correct the credentials; valid tokens are not limited"),
  MODEL_INVALID_CLAUSE("SB-MODEL-400", Status.NONE, Retry.NO, "the COLUMN, LABEL or USING clause of TO TRAIN does not fit the query, the estimator or the earlier model", "correct the clause at the position shown; see [model features](models.md)"),
  MODEL_NOT_FOUND("SB-MODEL-404", Status.NONE, Retry.NO, "the model or its version does not exist in the data source", "check its name and the data source, or train it"),
  MODEL_TARGET_CONFLICT("SB-MODEL-409", Status.NONE, Retry.NO, "the target cannot be written: its query reads it or a user created it (unless the statement ends with `OVERWRITE`), its name is invalid, its schema is missing, it is a view, a model and another table would replace each other, or a view or a missing privilege prevents it", "use another name, or drop the object; see [replacing tables](../guides/models.md#replacing-tables)"),
  MODEL_DATA_TOO_LARGE("SB-MODEL-413", Status.NONE, Retry.NO, "the training data does not fit in memory, or expands to too many features", "select fewer rows or columns, or raise `sql.memory`; see [the limits](models.md#limits)"),
  MODEL_DAMAGED("SB-MODEL-415", Status.NONE, Retry.NO, "the table is not a Signalbox model, is damaged, or has the format of a newer release", "train the model again, restore the table, or upgrade"),
  MODEL_INVALID_ROWS("SB-MODEL-422", Status.NONE, Retry.NO, "the rows do not fit the model: there are none, a column is missing, or a value has the wrong type; or XGBoost rejected them", "change the query as the message says"),
  MODEL_IN_TRANSACTION("SB-MODEL-425", Status.NONE, Retry.NO, "on MySQL or MariaDB, an extended statement would create a table inside a transaction", "run it after `COMMIT`, with autocommit on"),
  MODEL_UNDEFINED_METRIC("SB-MODEL-430", Status.NONE, Retry.NO, "a metric is not defined for the model, such as AUC for a regression", "use one of the metrics in the message"),
  MODEL_DIVERGED("SB-MODEL-431", Status.NONE, Retry.NO, "the training of a network or linear model diverged", "lower `optimizer.learning_rate`, or remove it"),
  MODEL_TOO_MANY_WEIGHTS("SB-MODEL-432", Status.NONE, Retry.NO, "a network or linear model would have more than 10,000,000 weights", "use fewer hidden units or features"),
  MODEL_WEIGHTS_DAMAGED("SB-MODEL-433", Status.NONE, Retry.NO, "the stored weights of a network or linear model are damaged, or come from a newer release", "train the model again, or upgrade"),
  MODEL_LAYERS_DIFFER("SB-MODEL-434", Status.NONE, Retry.NO, "the model after USING has other layers than the statement asks for", "remove `model.hidden_units`, or remove USING"),
  MODEL_TEMP_FILE_FAILED("SB-MODEL-500", Status.NONE, Retry.NO, "TO PREDICT cannot write its temporary file", "check the free space and permissions of the directory in the message"),
  MODEL_LIBRARY_UNAVAILABLE("SB-MODEL-503", Status.NONE, Retry.NO, "XGBoost's native library cannot be loaded", "install `libgomp1`, and make the temporary directory writable and executable"),
  MODEL_UNSUPPORTED_DATABASE("SB-MODEL-505", Status.NONE, Retry.NO, "extended SQL cannot store tables or models in this kind of database", "store them in DuckDB, SQLite, PostgreSQL, MySQL, MariaDB, Trino or Spark, with `into` or `--into-datasource`"),
  SERVER_OVERLOADED("SB-NODE-429", Status.EXHAUSTED, Retry.YES, "the server has too many requests in progress", "submit again in a moment"),
  LOCAL_SERVER_EXITED("SB-NODE-500", Status.NONE, Retry.NO, "the local server exited during startup", "read log/server.log in the data directory"),
  LOCAL_SERVER_NO_LAUNCHER("SB-NODE-501", Status.NONE, Retry.NO, "the client was not started by bin/signalbox, so it cannot start a local server", "use bin/signalbox, or name a server with --server"),
  LOCAL_SERVER_START_FAILED("SB-NODE-502", Status.NONE, Retry.NO, "the local server's process could not be started", "choose another directory with --data-dir"),
  SERVER_UNAVAILABLE("SB-NODE-503", Status.UNAVAILABLE, Retry.YES, "the server is starting or stopping, has no leader, or has not caught up with the token yet", "retry in a moment; if there is still no leader, start the servers that `cluster status` reports as down"),
  OUTCOME_UNKNOWN("SB-NODE-504", Status.OUTCOME_UNKNOWN, Retry.CHECK_FIRST, "the outcome of the request is unknown", "retry a submission with the same request id; for another change, check the current state first"),
  LOCAL_SERVER_TIMEOUT("SB-NODE-505", Status.NONE, Retry.YES, "the local server was not ready in time", "read log/server.log in the data directory"),
  SERVER_NEEDS_LINUX("SB-NODE-506", Status.NONE, Retry.NO, "the command needs the server's program, which runs only on Linux", "use a server on [another machine or in a container](../operations/install.md#macos), or run the command there"),
  NOTE_NOT_FOUND("SB-NOTE-404", Status.NOT_FOUND, Retry.NO, "the run has no note with this id", "list its notes with `signalbox note RUN`"),
  NOTES_FULL("SB-NOTE-409", Status.CONFLICT, Retry.NO, "a run would have more than 50 notes; below feature level 5, also a namespace more than 4 MiB of notes, or the cluster more than 16 MiB", "delete some with `signalbox note RUN --delete ID`"),
  OUTPUT_UNREADABLE("SB-OUTPUT-001", Status.NONE, Retry.NO, "an attempt's output could not be read from disk", "check the server's log for the reason, often permissions or a failing disk"),
  OUTPUT_LOST("SB-OUTPUT-002", Status.NOT_FOUND, Retry.NO, "an attempt's output is lost, was not restored, or is damaged from a certain offset", "the output before that offset is intact; run the task again to get the rest"),
  RESULT_NOT_FOUND("SB-OUTPUT-404", Status.NOT_FOUND, Retry.NO, "the attempt has no result with this id", "pass an id from `ListResults`, with the same task and attempt"),
  RESULT_INCOMPLETE("SB-OUTPUT-409", Status.CONFLICT, Retry.NO, "a result cannot be exported, because its statement failed, was interrupted or is still running", "wait for the statement, or run it again; `ReadRows` returns the rows that exist"),
  OUTPUT_UNAVAILABLE("SB-OUTPUT-503", Status.UNAVAILABLE, Retry.YES, "the output is on a server or in a bucket that is not responding, or this server has no space for a copy", "fetch again when it is back, or fetch from another server"),
  PARAMETER_MISSING("SB-PARAM-404", Status.NONE, Retry.NO, "a task uses a parameter, output or field that has no value, or its references add up to more than 4 MiB", "pass the parameter, set the output, or give it a default; pass long values as files"),
  POLICY_INVALID("SB-POLICY-400", Status.INVALID, Retry.NO, "a namespace [policy](../operations/policies.md) is invalid", "correct the value that the message names"),
  POLICY_DENIED("SB-POLICY-403", Status.FORBIDDEN, Retry.NO, "the namespace has no [policy](../operations/policies.md), or its policy does not allow the task's engine, mount, network, container user, data source or URL", "change the task, or ask a cluster admin to run `signalbox namespace policy set`"),
  POLICY_NOT_FOUND("SB-POLICY-404", Status.NOT_FOUND, Retry.NO, "the namespace has no [policy](../operations/policies.md)", "set one with `signalbox namespace policy set`"),
  POLICY_OS_USER_FAILED("SB-POLICY-500", Status.NONE, Retry.NO, "the worker cannot run the task as the policy's OS user, or that user cannot access the task's files", "[prepare the machine](../operations/policies.md#preparing-servers-and-workers) as the message says"),
  POOL_NOT_FOUND("SB-POOL-404", Status.NOT_FOUND, Retry.NO, "the [pool](../guides/limits.md#pools) does not exist", "create it with `signalbox pool set`"),
  POOL_IN_USE("SB-POOL-409", Status.CONFLICT, Retry.NO, "a pool cannot be deleted, because registered jobs or unfinished tasks use it", "change those jobs, and wait for their runs"),
  TOO_MANY_POOLS("SB-POOL-429", Status.EXHAUSTED, Retry.NO, "the cluster has 10,000 pools", "delete unused pools"),
  PYTHON_RUN_FAILED("SB-PYTHON-001", Status.NONE, Retry.NO, "the [Python client](../guides/python.md#errors) waited for a run that failed", "read the reason in the message, and the run's logs"),
  PYTHON_RUN_CANCELLED("SB-PYTHON-002", Status.NONE, Retry.NO, "the Python client waited for a run that was cancelled", "read the reason in the message"),
  PYTHON_RESULT_INCOMPLETE("SB-PYTHON-206", Status.NONE, Retry.NO, "a result or an archive of artifacts is incomplete, because output was lost, truncated or damaged, or its task did not succeed", "run it again; `events()` returns the rows that exist"),
  PYTHON_AMBIGUOUS("SB-PYTHON-300", Status.NONE, Retry.NO, "several results or artifacts match", "select one with `task` or `statement`"),
  PYTHON_NOT_FOUND("SB-PYTHON-404", Status.NONE, Retry.NO, "the run has no such task, result or artifact", "`info()`, `results()` and `artifacts()` list them"),
  PYTHON_TIMEOUT("SB-PYTHON-408", Status.NONE, Retry.YES, "the run has not ended within the timeout of `wait()`", "wait again, or cancel the run"),
  PYTHON_ASSETS_TOO_LARGE("SB-PYTHON-413", Status.NONE, Retry.NO, "a job's assets exceed 100,000 files or 16 GiB, or its templates exceed 1 MiB", "send fewer files"),
  QUEUE_INVALID("SB-QUEUE-400", Status.INVALID, Retry.NO, "the queue's name or concurrency limit is invalid, or the request would delete the queue `default`", "correct the value that the message names"),
  QUEUE_NOT_FOUND("SB-QUEUE-404", Status.NOT_FOUND, Retry.NO, "the queue does not exist", "use \"default\", or create the queue with `signalbox queue set`"),
  QUEUE_IN_USE("SB-QUEUE-409", Status.CONFLICT, Retry.NO, "the [queue](../guides/limits.md#queues) cannot be deleted, because it has runs, or a registered job or an unfinished backfill uses it", "change the job; wait for the runs, or cancel them with `signalbox cancel --queue NAME`"),
  TOO_MANY_QUEUES("SB-QUEUE-429", Status.EXHAUSTED, Retry.NO, "the cluster has 10,000 queues, or 10,000 namespaces that are active or have a weight", "delete some queues, or reset weights to 1"),
  QUOTA_REACHED("SB-QUOTA-429", Status.EXHAUSTED, Retry.NO, "the namespace has reached its [quota](../operations/policies.md#quotas) of live runs or stored bytes", "wait for runs to end or expire, or ask a cluster admin to raise the quota"),
  STATE_BUDGET_FULL("SB-QUOTA-507", Status.EXHAUSTED, Retry.NO, "the namespace has used its [state budget](../operations/policies.md#state-budget)", "delete what `signalbox namespace usage` lists, or ask a cluster admin for a larger heap or `--state-max`"),
  RATE_LIMITED("SB-RATE-429", Status.EXHAUSTED, Retry.YES, "the caller or its address has reached a [rate limit](../operations/audit.md#rate-limits)", "retry after the time in `Retry-After`, as the CLI does; or ask an admin to raise the limit"),
  REQUEST_INVALID("SB-REQUEST-400", Status.INVALID, Retry.NO, "a request is malformed or exceeds a limit", "correct what the message names"),
  REQUEST_ID_CONFLICT("SB-REQUEST-409", Status.CONFLICT, Retry.NO, "the request id was used in the last 24 h for another submission; the message ends with its run, as `(it started run r42)`", "use a new id, or send the same body"),
  TOO_MANY_REQUEST_IDS("SB-REQUEST-429", Status.EXHAUSTED, Retry.YES, "too many request ids were used in the last 24 h", "submit without an id, or try again later"),
  RUN_NOT_FOUND("SB-RUN-404", Status.NOT_FOUND, Retry.NO, "the run does not exist, or its retention has ended", "`signalbox list` shows the existing runs"),
  JOB_CONCURRENCY_LIMIT("SB-RUN-409", Status.CONFLICT, Retry.YES, "the job's running or waiting runs have reached its [`concurrency`](../guides/limits.md#job-concurrency) limit, and the job rejects further runs", "submit again when a run has ended"),
  TOO_MANY_RUNS("SB-RUN-429", Status.EXHAUSTED, Retry.YES, "there are too many live runs", "submit later"),
  SECRET_INVALID("SB-SECRET-400", Status.INVALID, Retry.NO, "a secret's name or value is invalid: it is empty, is longer than 64 KiB, or contains a NUL character", "correct it as the message says; base64-encode binary values"),
  SECRET_STORE_REJECTED("SB-SECRET-403", Status.NONE, Retry.NO, "an [external store](../guides/identity.md#secret-stores) refused the attempt's login or its read, or has no usable value at that location", "correct the store's role, its policy or the secret's location, as the message says"),
  SECRET_NOT_FOUND("SB-SECRET-404", Status.NOT_FOUND, Retry.NO, "a [secret](../guides/connections.md#secrets) does not exist when its task starts, or the secret to delete does not exist", "set it with the command in the message; `secret list` shows the existing secrets"),
  SECRET_STORE_NOT_FOUND("SB-SECRET-412", Status.NOT_FOUND, Retry.NO, "a secret store with that name is not configured", "a cluster admin runs `signalbox secret store set`"),
  SECRETS_TOO_LARGE("SB-SECRET-413", Status.NONE, Retry.NO, "the secrets of one task exceed 512 KiB in total", "move long secrets to separate tasks"),
  TOO_MANY_SECRETS("SB-SECRET-429", Status.EXHAUSTED, Retry.NO, "the cluster has reached its limit of 10,000 secrets and variables, or below feature level 5 of 64 MiB in total", "delete some"),
  SECRET_STORE_UNAVAILABLE("SB-SECRET-502", Status.UNAVAILABLE, Retry.YES, "an external secret store is unreachable, sealed or overloaded, so the attempt waits", "see the reason in `signalbox why`"),
  SECRET_KEY_UNAVAILABLE("SB-SECRET-503", Status.UNAVAILABLE, Retry.YES, "the server has not received the [rotated key](../guides/connections.md#rotate-the-encryption-key) that encrypts secrets", "try again, or use another server; if it persists, look for `secret-keys-unreadable` in the server's log"),
  DATA_DIR_UNUSABLE("SB-SERVER-403", Status.NONE, Retry.NO, "the data directory cannot be used: it is a file, belongs to another user, is a shared directory such as /tmp, or has a `?` in its path", "choose another --data-dir, or run as the directory's owner"),
  DATA_DIR_IN_USE("SB-SERVER-409", Status.NONE, Retry.NO, "another server is running on this data directory", "stop it, or choose another --data-dir"),
  SERVER_START_FAILED("SB-SERVER-500", Status.NONE, Retry.NO, "the server cannot start: an address is in use, or a file in the data directory is damaged", "follow the instructions in the message; restore a damaged file from a backup; if the key is lost, earlier tokens are invalid"),
  SERVER_CRASHED("SB-SERVER-501", Status.NONE, Retry.YES, "a server or worker exited with code 1 after an internal error in a background task", "start it again, and report the error with the log; running tasks are treated as after a crash"),
  SOLVER_INVALID_PROBLEM("SB-SOLVER-400", Status.NONE, Retry.NO, "an [optimization](../guides/to-run.md#optimization) has a formula that is not linear, lacks `variables` or `var_type`, or names an unsupported solver", "correct the statement at the reported position"),
  SOLVER_TIMEOUT("SB-SOLVER-408", Status.NONE, Retry.NO, "the solver did not prove an optimum within its time limit", "raise `solver.time_limit_secs` or `solver.relative_gap`"),
  SOLVER_INFEASIBLE("SB-SOLVER-409", Status.NONE, Retry.NO, "the problem is infeasible", "relax a constraint, or check the rows"),
  SOLVER_TOO_LARGE("SB-SOLVER-413", Status.NONE, Retry.NO, "the problem has more than 250,000 rows or 2,000,000 coefficients", "select fewer rows, or run a solver with TO RUN"),
  SOLVER_UNBOUNDED("SB-SOLVER-416", Status.NONE, Retry.NO, "the problem is unbounded", "add a constraint, or use a narrower `var_type`"),
  SOLVER_INVALID_ROWS("SB-SOLVER-422", Status.NONE, Retry.NO, "the rows do not fit the problem: there are none, a column is missing, a key is duplicated, or a coefficient is NULL, not a number or too large", "correct the query as the message says"),
  SOLVER_INACCURATE("SB-SOLVER-500", Status.NONE, Retry.NO, "the solver found no accurate solution", "choose units in which the numbers have similar sizes"),
  SOLVER_LIBRARY_UNAVAILABLE("SB-SOLVER-503", Status.NONE, Retry.NO, "the solver's native library cannot be loaded", "use Linux with glibc on x86-64 or arm64, and a temporary directory that has 80 MB free and allows execution"),
  SPEC_INVALID("SB-SPEC-400", Status.INVALID, Retry.NO, "a submitted job is not valid", "correct what the message lists"),
  SQL_INVALID_INPUT("SB-SQL-400", Status.NONE, Retry.NO, "the data source URL is malformed or has an unsupported [security option](databases.md#url-options), the SQL file is not UTF-8 text, or the SQL process received invalid startup input", "correct the URL, or convert the file; do not start the SQL process manually"),
  SQL_SYNTAX("SB-SQL-401", Status.NONE, Retry.NO, "a SQL program has an unclosed quote, comment or body, a NUL character, or a `psql` command", "correct it at the position in the message, or set the right --dialect"),
  SQL_SEVERAL_STATEMENTS("SB-SQL-402", Status.NONE, Retry.NO, "text sent to a session as one statement contains several statements for that database", "send them one at a time; start the prompt with the database's --dialect"),
  SQL_PASSWORD_UNAVAILABLE("SB-SQL-403", Status.NONE, Retry.NO, "a data source's password is not at the configured location, or the URL was encrypted with another key", "set the variable or the file that the message names; submit the job again"),
  SQL_DATA_SOURCE_NOT_FOUND("SB-SQL-404", Status.NONE, Retry.NO, "the data source is unknown, or has no driver", "use a configured name or a URL; put the JDBC driver where the message says"),
  SQL_EXTENDED_SYNTAX("SB-SQL-410", Status.NONE, Retry.NO, "an [extended statement](extended-sql.md) has a syntax error, so no statement of the program was run", "correct it at the position shown"),
  SQL_INVALID_ATTRIBUTE("SB-SQL-411", Status.NONE, Retry.NO, "an attribute of an extended statement is unknown, is set twice, or has a wrong value, so no statement was run", "correct it; see [the attributes](extended-sql.md#attributes)"),
  SQL_UNSUPPORTED_FUNCTION("SB-SQL-412", Status.NONE, Retry.NO, "an estimator, explainer or column function is not supported or has wrong arguments, so no statement was run", "use one that the message lists, or run another kind of model with `TO RUN`"),
  SQL_RESULT_TOO_LARGE("SB-SQL-413", Status.NONE, Retry.NO, "a statement failed because a row exceeds 64 MiB, the program's results exceed `sql.output-max`, or one batch of the driver's rows (up to 2,048 for DuckDB) does not fit into memory; or a data source's settings exceed 96 KiB", "select less data, as the message says; shorten the URL"),
  SQL_STATEMENT_FAILED("SB-SQL-422", Status.NONE, Retry.NO, "a statement failed; the message has its number, line and column, and the database's error", "correct the statement"),
  SQL_SETUP_FAILED("SB-SQL-424", Status.NONE, Retry.NO, "a statement in the task's setup failed, so the program did not run", "correct it; objects that belong to the database rather than the connection need OR REPLACE or IF NOT EXISTS"),
  SQL_EXTENSION_MISSING("SB-SQL-425", Status.NONE, Retry.NO, "a DuckDB extension is not installed and cannot be downloaded", "put it into the extension directory of the server"),
  SQL_FAILED("SB-SQL-500", Status.NONE, Retry.NO, "the database failed outside of a statement, or the output could not be written", "see the reason in the message"),
  SQL_EXTENDED_UNAVAILABLE("SB-SQL-501", Status.NONE, Retry.NO, "the program has an extended statement, but the SQL process is from an earlier release or lacks the model libraries, so no statement was run", "upgrade the worker or the SQL image, or install `signalbox-cli[models]`"),
  SQL_DATABASE_UNAVAILABLE("SB-SQL-503", Status.NONE, Retry.YES, "the database could not be opened, reached or locked", "check its address, user and password, or its path and permissions, and whether another program uses it"),
  SQLFLOW_INVALID("SB-SQLFLOW-400", Status.INVALID, Retry.NO, "a SQLFlow client fetched a run that is not a single SQL program, or the namespace of a new run is invalid or ambiguous", "fetch it with `signalbox fetch`; set `SQLFLOW_WF_NAMESPACE`"),
  SQLFLOW_ROW_TOO_LARGE("SB-SQLFLOW-413", Status.TOO_LARGE, Retry.NO, "a row exceeds the SQLFlow client's size limit", "select fewer columns, or fetch it with another client"),
  SQLFLOW_FAILED("SB-SQLFLOW-422", Status.NONE, Retry.NO, "a SQLFlow client's program failed without an error message, for example because it was killed", "check `signalbox status` and `signalbox logs` for the run in the message"),
  SQLFLOW_CANCELLED("SB-SQLFLOW-499", Status.NONE, Retry.YES, "a SQLFlow client's program was cancelled; the message has the reason", "run it again"),
  SSO_INVALID("SB-SSO-400", Status.INVALID, Retry.NO, "a [single sign-on](../operations/sso.md) setting, a group's roles, or a parameter of a login is invalid", "correct it as the message says"),
  SSO_LOGIN_FAILED("SB-SSO-401", Status.UNAUTHENTICATED, Retry.NO, "a login was denied or has expired, or the provider's ID token was rejected; the message names the cause", "log in again; if the ID token was rejected, check the clocks and `signalbox auth sso show`"),
  SSO_NO_ROLE("SB-SSO-403", Status.FORBIDDEN, Retry.NO, "the user has logged in at the provider, but none of their groups has a role", "ask an admin to run `signalbox auth group set` for one of the groups in the message"),
  SSO_NOT_CONFIGURED("SB-SSO-404", Status.NOT_FOUND, Retry.NO, "the cluster has no identity provider", "log in with a token, or run `signalbox auth sso set`"),
  SSO_MISCONFIGURED("SB-SSO-409", Status.CONFLICT, Retry.NO, "the settings do not fit the identity provider: the issuer, client, secret or scopes are wrong, or a flow is not enabled", "correct them at the provider, or with `signalbox auth sso set`"),
  SSO_UNAVAILABLE("SB-SSO-503", Status.UNAVAILABLE, Retry.YES, "the identity provider is unreachable, slow or untrusted, or too many logins are waiting for it", "try again, or check the address in the message from the server; existing sessions and tokens still work"),
  STATE_DIVERGED("SB-STATE-409", Status.NONE, Retry.NO, "this server's state differs from that of a quorum, so its disk or memory is faulty", "move its data directory away, and restart it at the same address with `--join`; it copies all data from the other servers"),
  SYNC_INVALID("SB-SYNC-400", Status.INVALID, Retry.NO, "a [git sync](../guides/jobs.md#git) or its commit is invalid; no job was changed", "correct what the message names"),
  SYNC_CONFLICT("SB-SYNC-409", Status.CONFLICT, Retry.NO, "a job belongs to another git sync", "remove it from one of the repositories"),
  SYNC_FETCH_FAILED("SB-SYNC-502", Status.NONE, Retry.YES, "git could not fetch the commit; no job was changed", "check the URL, the ref and the credentials, and that git is installed"),
  TASK_NOT_FOUND("SB-TASK-404", Status.NOT_FOUND, Retry.NO, "the run has no such task, or the task has no such attempt", "`signalbox status` lists the tasks"),
  TASK_NOT_MARKABLE("SB-TASK-409", Status.CONFLICT, Retry.NO, "a task cannot be marked, because it is running or has ended, or its run is still queued", "wait for a queued run to start; otherwise cancel the run, or use `signalbox retry --failed` after it has ended"),
  TASK_CONDITION_FAILED("SB-TASK-410", Status.NONE, Retry.NO, "a task's [condition](../guides/graphs.md#conditions) cannot be evaluated", "supply the missing output or parameter, or correct the value that is not a number"),
  TASK_OUTPUTS_INVALID("SB-TASK-411", Status.NONE, Retry.NO, "the task outputs in `$SIGNALBOX_VALUES` are invalid or too large, or contain a secret; or its dataset updates cannot be recorded", "write `NAME=VALUE` lines of at most 3 MB in total, or less than 4 KiB in a pod"),
  TASK_FOR_EACH_FAILED("SB-TASK-412", Status.NONE, Retry.NO, "a `for-each` cannot be expanded", "the message says why: the list is missing, is invalid JSON, has an empty item, or is too large"),
  TASK_OUTPUTS_TOO_LARGE("SB-TASK-413", Status.NONE, Retry.NO, "the task outputs of a run exceed 16 MiB in total, or 1 MiB below feature level 6", "write large data to a file, and output the file's name"),
  TASK_JOB_FAILED("SB-TASK-414", Status.NONE, Retry.NO, "a task cannot run another `job`", "the message says why: the job is not registered, its parameters are invalid, or the run would have too many tasks"),
  TASK_WAIT_INVALID("SB-TASK-415", Status.NONE, Retry.NO, "the target of a wait is neither an absolute path nor a URL after parameters are substituted, or a worker's waits exceed 16 MiB", "correct the parameter, or `wait-for`"),
  TASK_STATE_IN_USE("SB-TASK-416", Status.CONFLICT, Retry.YES, "a task's [state](../guides/state.md) cannot be changed while the task runs", "wait for the task, or cancel its run"),
  TASK_STATE_FULL("SB-TASK-417", Status.EXHAUSTED, Retry.NO, "the state of a task exceeds 16 KiB; below feature level 5, also if that of all tasks exceeds 16 MiB", "store less, or delete unused state with `signalbox state clear`"),
  TASK_CHECK_FAILED("SB-TASK-418", Status.NONE, Retry.NO, "a [check](../guides/datasets.md#checks) has failed", "correct the data or its source, and retry the task that writes it"),
  TASK_EVENT_FAILED("SB-TASK-419", Status.NONE, Retry.NO, "a task's [event](../guides/events.md#polling) cannot start its run", "the message says why; the task's state is unchanged, so its next run sends the event again"),
  TASK_WARNING("SB-TASK-420", Status.NONE, Retry.NO, "a [strict](warnings.md#strict-jobs) job has a warning", "remove its cause, or add its code to the job's `strict: {accept: […]}` and retry with `--latest`"),
  TASK_CHECKPOINT_REJECTED("SB-TASK-421", Status.NONE, Retry.NO, "a [checkpoint](../guides/steps.md#checkpoints) cannot be stored or read: the task has none, a name is invalid, a limit is reached, or the attempt has been replaced", "correct what the message names"),
  TEMPLATE_INVALID("SB-TEMPLATE-400", Status.INVALID, Retry.NO, "a [template](../guides/files.md#templates) has a syntax error or exceeds a [limit](../guides/files.md#template-limits)", "correct the line that the message names"),
  TEMPLATE_RENDER_FAILED("SB-TEMPLATE-422", Status.NONE, Retry.NO, "a template uses a name without a value in this run, or exceeds a [limit](../guides/files.md#template-limits)", "pass the parameter, set the variable, or add a `default`"),
  TEMPLATE_PROCESS_FAILED("SB-TEMPLATE-500", Status.NONE, Retry.YES, "the template process could not start or did not answer, or a task's files could not be created", "check the machine's memory and process limits; otherwise report it"),
  TLS_INVALID_FILE("SB-TLS-400", Status.NONE, Retry.NO, "a certificate or key file is unusable", "use unencrypted RSA or ECDSA keys and certificates in PEM form"),
  TLS_UNTRUSTED("SB-TLS-495", Status.NONE, Retry.NO, "the server does not use TLS, or its certificate is expired, forged, for another host or from an unknown CA", "check the address and the token; see [certificates](../operations/security.md#certificates)"),
  TOKEN_INVALID("SB-TOKEN-400", Status.INVALID, Retry.NO, "the token is not valid for this cluster", "submit again to get a new token"),
  TO_RUN_INVALID("SB-TORUN-400", Status.NONE, Retry.NO, "a program with `TO RUN` cannot be split into tasks, for example because a transaction is open; none of it was run", "see the message and the [limits](../guides/to-run.md#limits)"),
  TO_RUN_INVALID_CSV("SB-TORUN-422", Status.NONE, Retry.NO, "the image of `TO RUN` wrote a malformed CSV file; no table was changed", "correct the image's [output](../guides/to-run.md#duckdb-and-sqlite-files); `signalbox artifacts RUN` downloads it"),
  UPGRADE_LEVEL_UNKNOWN("SB-UPGRADE-300", Status.NONE, Retry.NO, "the files in the data directory do not show whether release 0.1.0 or 0.2.0 wrote its log", "write 1 or 2 to `replay-level`; see [upgrade.md](../operations/upgrade.md)"),
  UPGRADE_BLOCKED("SB-UPGRADE-409", Status.CONFLICT, Retry.NO, "the [upgrade](../operations/upgrade.md) cannot be finalized: a server or worker runs an older release, or does not answer", "upgrade or start the ones that the message names"),
  UPGRADE_REQUIRED("SB-UPGRADE-412", Status.CONFLICT, Retry.NO, "the request needs a higher feature level than the cluster has", "upgrade all servers and workers, then run `signalbox cluster upgrade finalize`"),
  UPGRADE_REPLAY_DIFFERS("SB-UPGRADE-500", Status.NONE, Retry.NO, "replaying the log contradicts the recorded history, so the server stopped before it started any work", "see [the replay check](../operations/upgrade.md#the-replay-check)"),
  UPGRADE_LEVEL_UNSUPPORTED("SB-UPGRADE-505", Status.NONE, Retry.NO, "a server or worker does not support the feature level of the cluster", "install the release that the other servers run"),
  VARIABLE_INVALID("SB-VARIABLE-400", Status.INVALID, Retry.NO, "a variable's name or value is invalid", "correct it as the message says"),
  VARIABLE_NOT_FOUND("SB-VARIABLE-404", Status.NOT_FOUND, Retry.NO, "a job uses a [variable](../guides/values.md#variables) that does not exist, or the variable to delete does not exist", "set it with the command in the message; `variable list` shows the existing variables"),
  VARIABLES_TOO_LARGE("SB-VARIABLE-413", Status.NONE, Retry.NO, "a run's variables are too large in total, or make the job exceed a limit when they are substituted", "write large data to a file, and use the file's name"),
  TOO_MANY_VARIABLES("SB-VARIABLE-429", Status.EXHAUSTED, Retry.NO, "the cluster has reached its limit of 10,000 secrets and variables, or below feature level 5 of 64 MiB in total", "delete some"),
  WEBHOOK_INVALID("SB-WEBHOOK-400", Status.INVALID, Retry.NO, "a [webhook](../guides/events.md#webhooks) cannot use an authentic delivery, or its secret is too short", "correct the sender or the job as the message says"),
  WEBHOOK_UNAUTHENTICATED("SB-WEBHOOK-401", Status.UNAUTHENTICATED, Retry.NO, "a delivery's signature or token is wrong, or the job, its webhook or its secret does not exist", "check the URL, and give the sender the value of the webhook's secret"),
  WORKER_NO_SERVER("SB-WORKER-400", Status.NONE, Retry.NO, "a worker was started without a server address", "add `--join HOST:PORT`"),
  WORKER_WRONG_DATA_DIR("SB-WORKER-409", Status.NONE, Retry.NO, "a worker was started on a server's data directory, or a server on a worker's", "choose another `--data-dir`"),
  WORKER_DUPLICATE("SB-WORKER-410", Status.NONE, Retry.NO, "another running worker has the same id, because its data directory was copied", "give each worker an empty `--data-dir`, and keep that directory out of machine images");

  // spotless:on

  /** The kind of a failed API call. The server maps it to a gRPC status. */
  public enum Status {
    /** The code appears in logs, runs or clients, but not as the error of a call. */
    NONE(500),
    INVALID(400),
    UNAUTHENTICATED(401),
    FORBIDDEN(403),
    NOT_FOUND(404),
    METHOD_NOT_ALLOWED(405),
    CONFLICT(409),
    TOO_LARGE(413),
    UNSUPPORTED_MEDIA_TYPE(415),
    EXHAUSTED(429),
    INTERNAL(500),
    UNAVAILABLE(503),
    OUTCOME_UNKNOWN(504),
    DISK_FULL(507);

    private final int http;

    Status(int http) {
      this.http = http;
    }

    public int http() {
      return http;
    }
  }

  /** Whether the same request or task may succeed later, without a change. */
  public enum Retry {
    NO,
    YES,
    /** The request may have taken effect already, so check before retrying. */
    CHECK_FIRST
  }

  private static final String PREFIX = "SB-";

  private final String id;
  private final Status status;
  private final Retry retry;
  private final String cause;
  private final String remedy;

  ErrorCode(String id, Status status, Retry retry, String cause, String remedy) {
    this.id = id;
    this.status = status;
    this.retry = retry;
    this.cause = cause;
    this.remedy = remedy;
  }

  /**
   * Parses the code of a stored or received message. Within a process, use {@link Coded}.
   *
   * @return empty if there is no code, or only a later release knows it
   */
  public static Optional<ErrorCode> parse(@Nullable String message) {
    return isCoded(message)
        ? Stream.of(values()).filter(code -> code.isCodeOf(message)).findFirst()
        : Optional.empty();
  }

  /** Whether a message from another process or from the state has a code of any release. */
  public static boolean isCoded(@Nullable String message) {
    return message != null && message.startsWith(PREFIX);
  }

  /** Whether a message from another process or from the state has this code. */
  public boolean isCodeOf(@Nullable String message) {
    return message != null && message.startsWith(id);
  }

  public String message(String text) {
    return id + ": " + text;
  }

  /** The inverse of {@link #message}. */
  public String textOf(String message) {
    return message.startsWith(id + ": ") ? message.substring(id.length() + 2) : message;
  }

  /** The public code, such as {@code SB-RUN-404}. */
  public String id() {
    return id;
  }

  /** The middle part of the code, such as {@code RUN}. */
  public String area() {
    return id.substring(PREFIX.length(), id.lastIndexOf('-'));
  }

  public Status status() {
    return status;
  }

  public Retry retry() {
    return retry;
  }

  /** When the error occurs, in Markdown. */
  public String cause() {
    return cause;
  }

  /** What the user can do, in Markdown. */
  public String remedy() {
    return remedy;
  }

  @Override
  public String toString() {
    return id;
  }
}
