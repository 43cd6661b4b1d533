package dev.signalbox.sql.lineage;

import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.CheckedTasks;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the tables that a job's SQL tasks use. Avoids JSqlParser, which servers lack. */
public final class JobTables {
  /** The size of the largest SQL file that is scanned for table names. */
  public static final int FILE_BYTES_MAX = 2 * 1024 * 1024;

  private record Program(Action.Sql sql, String file) {}

  private final JobSpec job;
  private final Function<TaskSpec, Optional<Dialect>> dialects;
  private final Function<String, String> largeFiles;

  /** A cache, because all tasks expanded from one loop have the same SQL. */
  private final Map<Program, TableUse> scanned = new HashMap<>();

  private Map<String, byte[]> files = Map.of();

  private JobTables(
      JobSpec job,
      Function<TaskSpec, Optional<Dialect>> dialects,
      Function<String, String> largeFiles) {
    this.job = job;
    this.dialects = dialects;
    this.largeFiles = largeFiles;
  }

  /** Adds the job's tables on a client, which does not know the dialects of named data sources. */
  public static JobSpec addTo(JobSpec job) {
    return addTo(job, task -> Dialect.ofUrl(Datasource.of(task)), _ -> "");
  }

  /**
   * The job with {@link TaskOption#TABLES} and {@link TaskOption#TABLE_SOURCE} set.
   *
   * @param largeFiles the text of an asset in the job's archive; empty if it is not available
   */
  public static JobSpec addTo(
      JobSpec job,
      Function<TaskSpec, Optional<Dialect>> dialects,
      Function<String, String> largeFiles) {
    return job.mapJobs(each -> new JobTables(each, dialects, largeFiles).addToOwnTasks());
  }

  /** The tables that SQL reads and does not write, and the views that it refreshes. Lower case. */
  public static Stream<String> readBy(String sql, Dialect dialect) {
    TableUse use = new TableUse(dialect).scan(sql);
    return Stream.concat(use.reads(), use.refreshes());
  }

  private JobSpec addToOwnTasks() {
    List<TaskSpec> tasks = job.tasks().stream().map(this::withTables).toList();
    if (tasks.equals(job.tasks())) {
      return job;
    }
    JobSpec withTables = job.withTasks(tasks);
    return job.withTasks(tasks.stream().map(task -> withCheckedTables(withTables, task)).toList());
  }

  /** Records a task that runs other tasks' data checks as a producer of the tables they write. */
  private static TaskSpec withCheckedTables(JobSpec job, TaskSpec task) {
    if (!CheckedTasks.isChecker(task)) {
      return task;
    }
    List<String> written =
        CheckedTasks.checkedBy(job, task).stream()
            .flatMap(checked -> checked.get(TaskOption.TABLES).produces().stream())
            .toList();
    List<String> reads =
        task.get(TaskOption.TABLES).reads().stream()
            .filter(name -> !written.contains(name))
            .filter(name -> !task.get(TaskOption.DATASETS).produces().contains(name))
            .toList();
    return task.with(TaskOption.TABLES, new DatasetUse(reads, written));
  }

  private TaskSpec withTables(TaskSpec task) {
    if (task.action() instanceof Action.Dbt) {
      return task.with(
          TaskOption.TABLE_SOURCE,
          Datasource.of(task).isEmpty() ? Datasource.DEFAULT : Datasource.of(task));
    }
    if (task.action() instanceof Action.Copy copy && copy.target().replicates()) {
      return task.with(TaskOption.TABLE_SOURCE, copy.target().datasource());
    }
    // Skip tasks without SQL. SQL that starts containers (TO RUN) is split into a chain of tasks
    // that each carry the whole text, so record its tables only on the last task of the chain.
    if (!(task.action() instanceof Action.Database database)
        || (RunStage.isInChain(task) && !task.env().containsKey(RunStage.EARLIER_VARIABLE))) {
      return task;
    }
    Action.Sql sql = database.sql();
    TableUse use =
        scanned.computeIfAbsent(
            new Program(sql, task.files().sqlFile()), program -> scan(program, task));
    CopySpec copy = database.target();
    String models = copy.storesModels() ? copy.datasource() : sql.datasource();
    Function<String, Stream<String>> dataset =
        table ->
            TableDataset.name(use.isModelOrResult(table) ? models : sql.datasource(), table)
                .stream();
    Optional<String> target =
        TableDataset.name(copy.datasource(), copy.table().replaceAll("[\"`\\[\\]]", ""));
    List<String> written =
        Stream.concat(use.writes().flatMap(dataset), target.stream()).distinct().toList();
    Set<String> reads = new HashSet<>(use.reads().flatMap(dataset).toList());
    written.forEach(reads::remove);
    List<String> produces =
        written.stream()
            .filter(name -> target.equals(Optional.of(name)) || isDeclared(task, name))
            .toList();
    return task.with(TaskOption.TABLES, new DatasetUse(List.copyOf(reads), produces))
        .with(
            TaskOption.WRITES,
            written.stream().filter(name -> !produces.contains(name)).sorted().toList());
  }

  /** Whether the task updates the dataset of a table that its SQL writes. */
  private boolean isDeclared(TaskSpec task, String table) {
    return !task.get(TaskOption.EXPLICIT_DATASETS)
        || task.get(TaskOption.DATASETS).produces().contains(table)
        || CheckedTasks.checkerOf(job, task).stream()
            .flatMap(
                checker ->
                    checker.action() instanceof Action.Checks own
                        ? own.checks().stream()
                        : Stream.empty())
            .anyMatch(check -> check.dataset().equals(table));
  }

  private TableUse scan(Program program, TaskSpec task) {
    String text = program.file().isEmpty() ? program.sql().text() : read(program.file());
    Dialect dialect = dialects.apply(task).orElseGet(() -> guess(text));
    return new TableUse(dialect)
        .scan(withoutReferences(program.sql().setup(), task))
        .scan(withoutReferences(text, task));
  }

  private static String withoutReferences(String sql, TaskSpec task) {
    return task.get(TaskOption.STRICT_REFERENCES)
        ? Expression.BRACES.matcher(sql).replaceAll(TableUse.UNKNOWN)
        : sql;
  }

  private static Dialect guess(String text) {
    return SqlToken.of(text, Dialect.DUCKDB).stream().anyMatch(token -> token.text().equals("`"))
        ? Dialect.MYSQL
        : Dialect.DUCKDB;
  }

  private String read(String name) {
    if (files.isEmpty()) {
      files = job.assets().files();
    }
    byte[] file = files.get(name);
    if (file != null) {
      return new String(file, StandardCharsets.UTF_8);
    }
    return files.containsKey(name + Assets.TEMPLATE)
        ? TemplateText.of(name + Assets.TEMPLATE, files)
        : largeFiles.apply(name);
  }
}
