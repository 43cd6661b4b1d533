package dev.signalbox.server.service.torun;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.worker.engine.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds the container tasks for a SQL task's {@code TO RUN} statements.
 *
 * @param url the URL of the task's data source; it may contain a password
 * @param defaultEngine the default engine of the job's queue
 */
record ImageTasks(TaskSpec task, String url, String defaultEngine) {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(//|@)(tcp\\()?(localhost|127(\\.[0-9]+){3}|\\[::1])([:/?)]|$)");
  private static final Pattern REFERENCE =
      Pattern.compile("\\$\\{(params|vars|tasks|secrets|secret-files)\\.");

  /** Whether the database is a file, which no container can open. */
  boolean usesFiles() {
    return url.equals(Datasource.DEFAULT) || Datasource.isFile(url);
  }

  Optional<String> obstacle() {
    if (usesFiles()) {
      return Optional.empty();
    }
    if (List.of("duckdb", "sqlite").contains(Datasource.kind(url))) {
      return Optional.of(
          "TO RUN continues on a new connection, so an in-memory database would be lost. Use a"
              + " database file or a server");
    }
    return ((Action.Sql) task.action()).setup().isEmpty()
        ? Optional.empty()
        : Optional.of("the image opens its own connection, on which the task's setup cannot run");
  }

  /** A container with its own connection. It runs on a server, which has the credentials. */
  TaskSpec connecting(ExtendedStatement.Run run, Dialect dialect) {
    List<SqlToken> tokens = SqlToken.of(run.select(), dialect);
    boolean mysql = dialect == Dialect.MYSQL || dialect == Dialect.MARIADB;
    if (tokens.stream()
        .map(SqlToken::text)
        .anyMatch(text -> mysql ? text.startsWith("@") : text.startsWith("'signalbox."))) {
      throw RunProgram.rejected(
          "the image runs the query on its own connection, which has no parameters or variables."
              + " Create a table first, or pass ${params.NAME} in CMD",
          run.image().offset());
    }
    List<String> labels = labels();
    String network = task.container().network();
    if (!isInPod(labels) && task.container().isNone() && LOOPBACK.matcher(url).find()) {
      network = "host";
    }
    labels.add(Labels.SERVER);
    return RunChain.with(
            container(run, network, labels), Map.of(RunStage.SOURCE_TASK_VARIABLE, task.name()))
        .withFiles(new FileSpec("", List.of(), List.of(), "", List.of()));
  }

  /** A container that reads the file of an export task, and writes a file for each table. */
  TaskSpec exchanging(
      ExtendedStatement.Run run, String export, String input, List<String> outputs) {
    String directory = Workspace.CONTAINER_WORKDIR + "/";
    Map<String, String> env =
        Map.of(
            RunStage.INPUT_VARIABLE,
            directory + input,
            RunStage.OUTPUT_VARIABLE,
            outputs.stream().map(directory::concat).collect(Collectors.joining(",")));
    return RunChain.with(container(run, task.container().network(), labels()), env)
        .withFiles(new FileSpec("", outputs, List.of(export), "", List.of()));
  }

  /** The task's worker labels and engine, without the labels that pin it to a database file. */
  private List<String> labels() {
    List<String> labels = new ArrayList<>(task.runsOn());
    labels.removeAll(List.of(Labels.SERVER, Labels.DEFAULT_DATABASE));
    boolean chosen =
        labels.stream().anyMatch(Engines.ALL::contains)
            || (!task.container().isNone() && !task.runsOn().isEmpty());
    if (!chosen) {
      labels.add(defaultEngine);
    }
    if (usesFiles() || isInPod(labels)) {
      labels.removeIf(label -> label.startsWith(Labels.WORKER + "="));
    }
    return labels;
  }

  private boolean isInPod(List<String> labels) {
    return labels.contains(Engines.KUBERNETES) || labels.contains(Engines.ARGO);
  }

  private TaskSpec container(ExtendedStatement.Run run, String network, List<String> labels) {
    int offset = run.image().offset();
    if (REFERENCE.matcher(run.select()).find()) {
      // The query goes into an environment variable, where references would allow SQL injection.
      throw RunProgram.rejected("the query of TO RUN cannot contain a ${…} reference", offset);
    }
    if (run.command().isEmpty()
        && (labels.contains(Engines.ARGO) || (isInPod(labels) && usesFiles()))) {
      throw RunProgram.rejected("this pod cannot use the image's own command. Add CMD", offset);
    }
    Map<String, String> env = new TreeMap<>(task.env());
    // Drop the registry credentials: they are for the SQL task's own image, not the TO RUN image.
    env.remove(Container.LOGIN_VARIABLE);
    env.put(RunStage.IMAGE_VARIABLE, run.image().text());
    env.put("SQLFLOW_TO_RUN_SELECT", run.select());
    env.put(
        "SQLFLOW_TO_RUN_INTO",
        run.tables().stream().map(Expression.Name::text).collect(Collectors.joining(",")));
    boolean python =
        !run.command().isEmpty()
            && run.command().getFirst().toLowerCase(Locale.ROOT).endsWith(".py");
    List<String> entrypoint = python ? List.of("python") : List.of();
    return TaskSpec.of(task.name(), command(run.command(), python))
        .withContainer(
            new Container(
                run.image().text(),
                Container.Pull.MISSING,
                entrypoint,
                "",
                network,
                List.of(),
                0,
                0))
        .withEnv(env)
        .withRunsOn(labels.toArray(String[]::new))
        .withRetry(((Action.Sql) task.action()).retryStatement() ? RetryPolicy.NONE : task.retry())
        .with(TaskOption.RESOURCES, task.get(TaskOption.RESOURCES))
        .with(TaskOption.POD_TEMPLATE, task.get(TaskOption.POD_TEMPLATE))
        .with(TaskOption.POOL, task.get(TaskOption.POOL))
        .with(TaskOption.DESCRIPTION, task.get(TaskOption.DESCRIPTION))
        .with(TaskOption.GROUP, task.get(TaskOption.GROUP))
        .with(TaskOption.PRIORITY, task.get(TaskOption.PRIORITY))
        .with(TaskOption.JOB_AT_MOST, task.get(TaskOption.JOB_AT_MOST))
        .with(TaskOption.RULES, task.get(TaskOption.RULES))
        .with(TaskOption.STRICT, task.get(TaskOption.STRICT))
        .withTimeoutMs(task.timeoutMs())
        .withGraceMs(task.graceMs());
  }

  /** As in SQLFlow, NAME.py is a module on the image's PYTHONPATH. */
  private static Action command(List<String> arguments, boolean python) {
    if (arguments.isEmpty()) {
      return RunStage.IMAGE_COMMAND;
    }
    List<String> argv = new ArrayList<>(arguments);
    if (python && !argv.getFirst().contains("/")) {
      String file = argv.removeFirst();
      argv.addAll(0, List.of("-m", file.substring(0, file.length() - ".py".length())));
    }
    return new Action.Command(argv);
  }

  /** Omits the URL, which may contain a password. */
  @Override
  public String toString() {
    return "the containers of " + task.name();
  }
}
