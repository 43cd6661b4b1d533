package dev.signalbox.worker.session;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.Identity;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.VariableReferences;
import dev.signalbox.core.run.CopyIds;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.run.OutputPlan;
import dev.signalbox.core.run.RunReport;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.rows.sql.CheckList;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.rows.sql.CopySettings;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.session.WorkerPort.Held;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Passes a database connection to an attempt: as settings for a SQL task, and otherwise as a URL in
 * its environment. The secrets are decrypted.
 */
record TaskSource(Held attempt, TaskSecrets secrets) {
  private TaskSpec task() {
    return attempt.run().taskSpec(attempt.task());
  }

  private boolean isToRun() {
    return task().env().containsKey(RunStage.SOURCE_TASK_VARIABLE);
  }

  private boolean getsUrl() {
    return !(task().action() instanceof Action.Database) && !secrets.source().url().isEmpty();
  }

  /** Whether dbt gets the login's parts, because a warehouse's URL cannot carry them all. */
  private boolean getsLogin() {
    return task().action() instanceof Action.Dbt
        && Datasource.kind(secrets.source().url())
            .matches("snowflake|redshift|bigquery|databricks|sqlserver|oracle");
  }

  /** Why the attempt cannot start. */
  Optional<String> problem() {
    if (attempt.environment().entrySet().stream()
            .filter(each -> !each.getKey().equals(KnownFiles.VARIABLE))
            .mapToLong(each -> Bounds.bytes(each.getValue()))
            .sum()
        > TaskSecrets.BYTES_MAX) {
      return Optional.of(
          ErrorCode.PARAMETER_MISSING.message(
              "the variables in \"reads-vars\" exceed 512 KiB; name fewer of them"));
    }
    SourceLogin source = secrets.source();
    if (!source.problem().isEmpty()) {
      return Optional.of(source.problem());
    }
    if (!secrets.target().problem().isEmpty()) {
      return Optional.of(secrets.target().problem());
    }
    if (isToRun()) {
      return toRunProblem();
    }
    if (!getsUrl() || getsLogin()) {
      return Optional.empty();
    }
    if (!Datasource.isFile(source.url())) {
      return (source.password().isEmpty() || source.url().matches("(?is)(jdbc:)?[^:]+://.*"))
          ? Optional.empty()
          : Optional.of(
              ErrorCode.DATA_SOURCE_INVALID.message(
                  "only a URL of the form KIND://HOST/… can carry the password to a task that is not SQL"));
    }
    String path = Datasource.path(source.url());
    boolean reachable =
        !Engines.isInContainer(task())
            || !path.startsWith("/")
            || task().container().mounts().stream()
                .anyMatch(mount -> (path + "/").startsWith(asDirectory(mount.split(":", -1)[1])));
    return reachable
        ? Optional.empty()
        : Optional.of(
            ErrorCode.DATA_SOURCE_INVALID.message(
                "the container cannot open the database file "
                    + path
                    + "; mount its directory at the same path, or use a database server"));
  }

  private Optional<String> toRunProblem() {
    Optional<TaskSpec> program = TaskSecrets.programOf(attempt.run(), attempt.task());
    if (program.isEmpty()) {
      return Optional.of(
          ErrorCode.TO_RUN_INVALID.message(
              "this task must be a container, in a run with the SQL task "
                  + Quoting.quote(task().env().getOrDefault(RunStage.SOURCE_TASK_VARIABLE, ""))
                  + ". Retry that task, or add --downstream"));
    }
    SourceLogin source = secrets.source();
    return PolicyCheck.problem(attempt.policy(), program.get(), source.policyEntries())
        .or(
            () ->
                List.of(Datasource.DEFAULT, "duckdb", "sqlite")
                        .contains(Datasource.kind(source.url()))
                    ? Optional.of(
                        ErrorCode.TO_RUN_INVALID.message(
                            "the data source is no longer a database server; apply the job again"))
                    : Optional.empty());
  }

  /** The values to mask. The SQL process masks its own password, except in result rows. */
  List<String> masked() {
    List<String> tokens =
        secrets.identity(task()).isNone() ? List.of() : List.of(Identity.TOKEN_START);
    return Stream.of(maskedSecrets(), new SecretInputs(secrets).masked(), tokens)
        .flatMap(List::stream)
        .toList();
  }

  private List<String> maskedSecrets() {
    if (!getsUrl()) {
      List<String> values = secrets.valuesOf(secrets.referencedBy(task()));
      // An extension may put a secret into a request URL, which the service may echo back.
      return task().action() instanceof Action.Extension
          ? values.stream()
              .flatMap(
                  value ->
                      Stream.of(
                          value,
                          LoginUrl.encode(value),
                          LoginUrl.encode(value).replace("%2F", "/")))
              .distinct()
              .toList()
          : values;
    }
    // Also mask the URL's own password, which may be an earlier value of the secret.
    return Stream.concat(
            secrets.values().values().stream()
                .flatMap(value -> Stream.of(value, LoginUrl.encode(value))),
            LoginUrl.of(secrets.source(), isToRun()).secrets().stream())
        .distinct()
        .toList();
  }

  private Map<String, String> environment(AttemptOrder resolved) {
    Map<String, String> env = new TreeMap<>(resolved.task().env());
    // Refresh the cluster variables that are read when an attempt starts. Remove the values saved
    // with the run first, because a variable may have been deleted since.
    String prefix = VariableReferences.ENVIRONMENT;
    env.keySet()
        .removeIf(
            key ->
                key.startsWith(prefix)
                    && VariableReferences.isReadByAttempt(
                        resolved.task(), key.substring(prefix.length())));
    env.putAll(attempt.environment());
    env.remove(RunReport.UI_VARIABLE);
    env.remove(OutputPlan.VARIABLE);
    env.remove(JobOrigin.VARIABLE);
    if (task().action() instanceof Action.Database) {
      env.keySet()
          .removeAll(
              List.of(
                  Strictness.VARIABLE,
                  KnownFiles.VARIABLE,
                  Warning.VARIABLE,
                  ReplicaOrder.VARIABLE,
                  ViewOrder.VARIABLE));
    }
    if (!(task().action() instanceof Action.Dbt || task().action() instanceof Action.Sync)) {
      env.remove(JobRules.VARIABLE);
    }
    return env;
  }

  AttemptOrder applyTo(AttemptOrder resolved, AttemptConnections connections) {
    TaskSpec task =
        resolved
            .task()
            .withEnv(environment(resolved))
            .with(TaskOption.IDENTITY, secrets.identity(resolved.task()));
    AttemptOrder order = resolved.withTask(task);
    AttemptOrder runnable =
        (!task.container().isNone() && task.action().equals(RunStage.IMAGE_COMMAND))
            ? order.withTask(task.withAction(new Action.Command(List.of())))
            : order;
    SourceLogin login =
        connections.login(
            Datasource.of(TaskSecrets.programOf(attempt.run(), attempt.task()).orElse(task)),
            secrets.source());
    if (getsLogin()) {
      for (var setting : login.settings().entrySet()) {
        runnable = runnable.withVariable(setting.getKey(), setting.getValue());
      }
    }
    if (!getsUrl()) {
      return runnable.withSource(
          withCopy(
              withChecks(withHidden(withOrders(withOrigin(withMissingTables(login)))), task),
              resolved,
              connections));
    }
    String url = url(login, task.workdir());
    if (isToRun()) {
      return runnable.withVariable("SQLFLOW_DATASOURCE", url);
    }
    String kind = Datasource.kind(url);
    if (kind.matches("postgresql|mysql|duckdb|sqlite")) {
      String local = kind + ":///" + (Datasource.isFile(url) ? Datasource.path(url) : ":memory:");
      runnable =
          runnable.withVariable(
              "SIGNALBOX_SQLALCHEMY_URL", kind.matches("duckdb|sqlite") ? local : url);
    }
    return runnable.withVariable("SIGNALBOX_DATASOURCE", url);
  }

  private SourceLogin withOrigin(SourceLogin login) {
    return (attempt.origin() != JobOrigin.CURRENT && task().action() instanceof Action.Database)
        ? login.withOption(JobOrigin.VARIABLE, attempt.origin().toString())
        : login;
  }

  private SourceLogin withMissingTables(SourceLogin login) {
    return task().get(TaskOption.ALLOWS_MISSING_TABLE)
        ? login.withOption(SqlOrder.ALLOWS_MISSING_TABLE, "true")
        : login;
  }

  private SourceLogin withOrders(SourceLogin login) {
    SourceLogin all = login;
    for (String name : List.of(Strictness.VARIABLE, ViewOrder.VARIABLE)) {
      String value = attempt.environment().get(name);
      if (value != null && task().action() instanceof Action.Database) {
        all = all.withOption(name, value);
      }
    }
    return all;
  }

  /** The supervisor masks only the log, so the SQL process must mask its results. */
  private SourceLogin withHidden(SourceLogin login) {
    List<String> values = new SecretInputs(secrets).masked();
    return (!values.isEmpty() && task().action() instanceof Action.Database)
        ? login.withOption(SecretOutput.SETTING, JsonArray.of(values))
        : login;
  }

  private static SourceLogin withChecks(SourceLogin login, TaskSpec task) {
    return task.action() instanceof Action.Checks own
        ? CheckList.encode(own.checks())
            .map(checks -> login.withOption(CheckList.SETTING, checks))
            .orElse(login)
        : login;
  }

  /** A table whose name has a reference is new from time to time, whatever the state is. */
  private boolean resumes(AttemptOrder order) {
    return task().action() instanceof Action.Copy copy
        && !copy.target().table().contains("${")
        && task().get(TaskOption.STATE).entrySet().stream()
            .anyMatch(
                initial ->
                    !initial
                        .getValue()
                        .equals(
                            order
                                .params()
                                .getOrDefault("state." + initial.getKey(), initial.getValue())));
  }

  private SourceLogin withCopy(
      SourceLogin login, AttemptOrder resolved, AttemptConnections connections) {
    TaskSpec task = resolved.task();
    CopySpec copy =
        task.action() instanceof Action.Database database ? database.target() : CopySpec.NONE;
    if (copy.isNone()) {
      return login;
    }
    SourceLogin target = withOrigin(connections.login(copy.datasource(), secrets.target()));
    if (task.get(TaskOption.LOWER_CASE_NAMES)) {
      target = target.withOption(CopyOrder.LOWER_CASE_NAMES, "true");
    }
    for (String name : List.of(KnownFiles.VARIABLE, Warning.VARIABLE)) {
      String value = attempt.environment().getOrDefault(name, task.env().get(name));
      target = value == null ? target : target.withOption(name, value);
    }
    String replica = attempt.environment().get(ReplicaOrder.VARIABLE);
    target = replica == null ? target : target.withOption(ReplicaOrder.VARIABLE, replica);
    CopyOrder order =
        new CopyOrder(
            copy.withDatasource(PolicyCheck.dataSource(copy.datasource())),
            task.get(TaskOption.FILE_FORMAT),
            CopyIds.of(attempt.run(), attempt.task()),
            target.settings(),
            attempt.rules(),
            Connection.encode(connections.withoutDatabases()),
            task.get(TaskOption.UPLOADS),
            new CopySettings(
                task.get(TaskOption.COPY_OPTIONS),
                task.get(TaskOption.PROTECTS_TABLE),
                resumes(resolved),
                task.get(TaskOption.EARLY_CHECKS)));
    return login.withOption(CopyOrder.SETTING, order.encode());
  }

  private String url(SourceLogin login, String workdir) {
    String url = login.url();
    if (!Datasource.isFile(url)) {
      return LoginUrl.of(login, isToRun()).url();
    }
    String path = Datasource.path(url);
    return Datasource.kind(url)
        + ":"
        + ((path.startsWith("/") || workdir.isEmpty()) ? path : asDirectory(workdir) + path);
  }

  private static String asDirectory(String path) {
    return path.endsWith("/") ? path : path + "/";
  }
}
