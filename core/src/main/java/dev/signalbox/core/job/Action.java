package dev.signalbox.core.job;

import dev.signalbox.core.collect.TreeMaps;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

// Exempt from file-length: it is the one list of the kinds of tasks.
/**
 * What a task does. Each kind of task is a record here, and {@link ActionCodec} stores it. Code
 * that treats several kinds alike asks for their family, such as {@link Wait}.
 */
public sealed interface Action {
  /** The kind's name in lists, messages and the API. Several kinds can share a name. */
  String kind();

  /** Returns a copy with {@code change} applied to each text that may contain references. */
  Action map(UnaryOperator<String> change);

  /** The strings that may contain {@code ${...}} references. */
  default List<String> texts() {
    List<String> texts = new ArrayList<>();
    var _ =
        map(
            text -> {
              texts.add(text);
              return text;
            });
    return texts;
  }

  /** The action's source code. References in it are never replaced, to prevent code injection. */
  default List<String> code() {
    return List.of();
  }

  /** Whether an attempt takes one of a worker's slots. */
  default boolean takesSlot() {
    return !(onlyWaits() || this instanceof DetachedJob);
  }

  /** Whether an attempt does no work, and so continues on another worker if its own is lost. */
  default boolean onlyWaits() {
    return this instanceof Wait || this instanceof AwaitedJob;
  }

  /** Runs as a process or in a container. */
  sealed interface Program extends Action {}

  /** Runs in the separate SQL process, which executes database statements. */
  sealed interface Database extends Program {
    Sql sql();

    /** Where query results or trained models are stored, or {@link CopySpec#NONE}. */
    CopySpec target();

    /** Whether the action loads rows from a file instead of running the user's statements. */
    default boolean loadsFile() {
      return target().loads();
    }

    default Database withDatasource(String other) {
      Sql own = sql();
      return new Sql(own.text(), other, own.setup(), own.parallel(), own.retryStatement())
          .into(target());
    }

    @Override
    default String kind() {
      return "sql";
    }

    @Override
    default List<String> code() {
      return List.of(sql().text(), sql().setup());
    }
  }

  /** Runs in a Python environment that the worker creates. */
  sealed interface PythonProgram extends Program {
    /** The job file's keys, such as {@code requirements}. */
    Map<String, String> options();

    /** The function's arguments, or dbt's variables. */
    Map<String, Argument> params();
  }

  /** Calls a registered job. */
  sealed interface JobCall extends Action {
    /** The job's full name. */
    String name();

    Map<String, String> params();

    default boolean isSeparate() {
      return !(this instanceof NestedJob);
    }

    @Override
    default String kind() {
      return "job";
    }
  }

  /** An action that only waits. If its worker is lost, it continues on another one. */
  sealed interface Wait extends Action {
    String KIND = "wait-for";

    /** Describes what the action waits for, without the part of a URL that may be secret. */
    String subject();

    @Override
    default String kind() {
      return KIND;
    }
  }

  /** A program and its arguments, of which there is at least one. */
  record Command(List<String> argv) implements Program {
    public Command {
      argv = List.copyOf(argv);
    }

    @Override
    public String kind() {
      return "command";
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return ActionCodec.ofCommand(argv.stream().map(change).toList());
    }
  }

  /** A script for /bin/sh, or for the interpreter in its {@code #!} line. */
  record Script(String text) implements Program {
    @Override
    public String kind() {
      return "script";
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return this;
    }

    @Override
    public List<String> code() {
      return List.of(text);
    }
  }

  /**
   * SQL statements that run in order.
   *
   * @param datasource a name or URL
   * @param setup statements that run first, and whose results are not shown
   * @param parallel accepted for compatibility; has no effect
   * @param retryStatement the task's retries repeat a failed read-only statement, never the program
   * @param modelSource where statements such as TO TRAIN store models and results; empty for {@code
   *     datasource}
   */
  record Sql(
      String text,
      String datasource,
      String setup,
      boolean parallel,
      boolean retryStatement,
      String modelSource)
      implements Database {
    public Sql(
        String text, String datasource, String setup, boolean parallel, boolean retryStatement) {
      this(text, datasource, setup, parallel, retryStatement, "");
    }

    public Sql(String text, String datasource, String setup) {
      this(text, datasource, setup, false, false);
    }

    public Sql(String text, String datasource) {
      this(text, datasource, "");
    }

    /** Combines these statements with the target from a job file's {@code into} key. */
    public Database into(CopySpec target) {
      boolean copies = !target.isNone() && !target.storesModels();
      Sql own =
          new Sql(
              text, datasource, setup, parallel, retryStatement, copies ? "" : target.datasource());
      return copies ? new Copy(own, target) : own;
    }

    public boolean hasOptions() {
      return parallel || retryStatement;
    }

    @Override
    public Sql sql() {
      return this;
    }

    @Override
    public CopySpec target() {
      return modelSource.isEmpty() ? CopySpec.NONE : CopySpec.ofModels(modelSource);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return this;
    }
  }

  /** Runs data quality queries that count rows. The state machine decides whether they pass. */
  record Checks(String datasource, String setup, List<Check> checks) implements Database {
    public Checks {
      checks = List.copyOf(checks);
    }

    @Override
    public Sql sql() {
      return new Sql(Check.program(checks), datasource, setup);
    }

    @Override
    public CopySpec target() {
      return CopySpec.NONE;
    }

    @Override
    public Database withDatasource(String other) {
      return new Checks(other, setup, checks);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return this;
    }
  }

  /** Writes the last result of its statements, or the rows of a file, to a table or an artifact. */
  record Copy(Sql sql, CopySpec target) implements Database {
    @Override
    public Action map(UnaryOperator<String> change) {
      return new Copy(sql, target.map(change));
    }
  }

  /** An argument of a {@link PythonProgram}: a string, or the JSON of any other value. */
  record Argument(String text, boolean json) {
    private static Map<String, Argument> map(
        Map<String, Argument> all, UnaryOperator<String> change) {
      return TreeMaps.mapValues(all, each -> new Argument(change.apply(each.text), each.json));
    }
  }

  /** Calls a Python function, or runs a script. Its option {@code target} names which. */
  record Python(Map<String, String> options, Map<String, Argument> params)
      implements PythonProgram {
    public static final String KIND = "python";

    public Python {
      options = Bounds.copy(options);
      params = Collections.unmodifiableMap(new TreeMap<>(params));
    }

    @Override
    public String kind() {
      return KIND;
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new Python(TreeMaps.mapValues(options, change), Argument.map(params, change));
    }
  }

  /** Runs a dbt project, whose nodes become child tasks. */
  record Dbt(Map<String, String> options, Map<String, Argument> params) implements PythonProgram {
    public static final String KIND = "dbt";

    public Dbt {
      options = Bounds.copy(options);
      params = Collections.unmodifiableMap(new TreeMap<>(params));
    }

    @Override
    public String kind() {
      return KIND;
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new Dbt(TreeMaps.mapValues(options, change), Argument.map(params, change));
    }
  }

  /**
   * A task of a type that an extension declares. The state machine treats all such types alike.
   *
   * @param kind the name of the type
   * @param settings by key; an entry of a map has the key {@code KEY.NAME}
   */
  record Extension(String kind, Map<String, String> settings) implements Program {
    public Extension {
      settings = Bounds.copy(settings);
    }

    /** Whether the task deletes the files that it reads, which every type calls {@code move}. */
    public boolean removesFiles() {
      return Boolean.parseBoolean(settings.get("move"));
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new Extension(kind, TreeMaps.mapValues(settings, change));
    }
  }

  /**
   * Fetches a git commit and packs its job files, which the server then registers. The log encodes
   * this action as a command line that starts with {@link #PROGRAM}.
   */
  record Sync(List<String> arguments) implements Program {
    public static final String PROGRAM = "signalbox-sync";

    public Sync {
      arguments = List.copyOf(arguments);
    }

    @Override
    public String kind() {
      return "command";
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new Sync(arguments.stream().map(change).toList());
    }
  }

  /**
   * Calls another registered job by adding its tasks to the current run.
   *
   * @param values the call's arguments; once the tasks are added, all parameters and variables of
   *     the called job
   * @param version the job version whose tasks were added; 0 until then
   * @param assets the files of that version
   */
  record NestedJob(String name, Values values, int version, Assets assets) implements JobCall {
    public static final int DEPTH_MAX = 8;

    public NestedJob(String name, Map<String, String> params) {
      this(name, Values.of(params), 0, Assets.NONE);
    }

    NestedJob withAssets(Assets others) {
      return new NestedJob(name, values, version, others);
    }

    public boolean begun() {
      return version > 0;
    }

    @Override
    public Map<String, String> params() {
      return values.texts();
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return begun() ? this : new NestedJob(name, TreeMaps.mapValues(values.encoded(), change));
    }
  }

  /** Starts a job as a separate run, and ends at once. */
  record DetachedJob(String name, Map<String, String> params) implements JobCall {
    public DetachedJob {
      params = Bounds.copy(params);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new DetachedJob(name, TreeMaps.mapValues(params, change));
    }
  }

  /** Starts a job as a separate run, waits for it, and takes on its outcome. */
  record AwaitedJob(String name, Map<String, String> params) implements JobCall {
    public AwaitedJob {
      params = Bounds.copy(params);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new AwaitedJob(name, TreeMaps.mapValues(params, change));
    }
  }

  /** Waits until a person answers a question. */
  record Approval(String question, ApprovalForm form) implements Wait {
    @Override
    public String subject() {
      return Bounds.message(question);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new Approval(change.apply(question), form);
    }
  }

  /** Waits until a time, or for a duration. */
  sealed interface Timer extends Wait {}

  /** Waits until an ISO time. */
  record Until(String time) implements Timer {
    @Override
    public String subject() {
      return Bounds.message(time);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return new Until(change.apply(time));
    }
  }

  /** Waits for a duration of at least one millisecond. */
  record Delay(long ms) implements Timer {
    @Override
    public String subject() {
      return Spans.text(ms);
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return this;
    }
  }

  /**
   * Checks at intervals whether a file exists, or a URL responds with success.
   *
   * @param file empty if it checks the URL
   * @param contains a text that the response must contain; empty for any response
   */
  record Probe(String file, String url, String contains, long everyMs) implements Wait {
    @Override
    public String subject() {
      return Bounds.message(url.isEmpty() ? file : url.replaceFirst("[?#].*", ""));
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      // Substitute "contains" first. The error for the first unresolved reference is stored in the
      // run, so another order would change the result of replaying the log.
      String text = change.apply(contains);
      return new Probe(change.apply(file), change.apply(url), text, everyMs);
    }
  }

  /** Waits until a dataset is updated for an ISO time or, if that is empty, the run's window. */
  record DatasetWait(String dataset, String at) implements Wait {
    @Override
    public String subject() {
      return dataset;
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return at.isEmpty() ? this : new DatasetWait(dataset, change.apply(at));
    }
  }

  /**
   * The placeholder for an expanded loop. It has no attempts, and ends when its item tasks do.
   *
   * @param itemOptions the options that encode the items' action, which are also stored for the
   *     loop
   */
  record Loop(Map<TaskOption<?>, Object> itemOptions) implements Action {
    @Override
    public String kind() {
      return "command";
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return this;
    }

    @Override
    public List<String> texts() {
      return TaskOption.COPY.valueIn(itemOptions).texts();
    }

    @Override
    public boolean takesSlot() {
      return !TaskOption.DETACHED.valueIn(itemOptions);
    }
  }

  /** A scripted outcome for tests. */
  record Fake(String script) implements Action {
    @Override
    public String kind() {
      return "fake";
    }

    @Override
    public Action map(UnaryOperator<String> change) {
      return this;
    }

    @Override
    public List<String> code() {
      return List.of(script);
    }
  }
}
