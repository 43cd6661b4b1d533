package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The released encodings of {@link Action}s. Several kinds share a tag, and differ by a {@link
 * TaskOption} or by which text is empty. A new kind gets a tag of its own.
 */
public final class ActionCodec {
  private static final int COMMAND = 1;
  private static final int SCRIPT = 2;
  private static final int SQL = 3;
  private static final int FAKE = 4;
  private static final int SQL_WITH_SETUP = 5;
  private static final int JOB = 6;

  /** Marks a task of a nested job. The calling task's name and the actual action follow. */
  static final int PARENT = 7;

  private static final int PROBE = 8;
  private static final int JOB_WITH_ASSETS = 9;
  private static final int TIMER_OR_APPROVAL = 10;
  private static final int DATASET_WAIT = 11;
  private static final int CHECKS = 12;
  private static final int AWAITED_JOB = 13;
  private static final int DATASET_WAIT_AT = 14;
  private static final int EXTENSION = 15;

  private static final List<TaskOption<?>> KIND_OPTIONS =
      List.of(TaskOption.DETACHED, TaskOption.APPROVAL, TaskOption.PYTHON, TaskOption.COPY);

  /** Matches the dbt options that a worker of an earlier release would ignore. */
  private static final Pattern NEWER_DBT_OPTION =
      Pattern.compile("--(args\\.\\d+|macro|state|defer|event-time)=|--command=source ");

  private ActionCodec() {}

  static void write(Action action, ByteWriter out) {
    switch (action) {
      case Action.Command _, Action.Python _, Action.Dbt _, Action.Sync _, Action.Loop _ -> {
        List<String> argv = command(action).orElseThrow();
        if (action instanceof Action.Dbt
            && argv.stream().anyMatch(each -> NEWER_DBT_OPTION.matcher(each).lookingAt())) {
          out.uses(Feature.DBT_GRAPH);
        }
        out.u8(COMMAND).strings(argv, argv.size());
      }
      case Action.Script(String text) -> out.u8(SCRIPT).string(text);
      case Action.Extension own ->
          out.uses(Feature.TASK_TYPES).u8(EXTENSION).string(own.kind()).map(own.settings());
      case Action.Sql sql -> writeSql(sql, out);
      case Action.Copy copy -> writeSql(copy.sql(), out);
      case Action.Checks own ->
          out.uses(Feature.CHECKS)
              .u8(CHECKS)
              .string(own.datasource())
              .string(own.setup())
              .list(own.checks(), Check::write);
      case Action.Fake(String script) -> out.u8(FAKE).string(script);
      case Action.NestedJob job -> writeJob(job, out);
      case Action.DetachedJob job -> writeJob(new Action.NestedJob(job.name(), job.params()), out);
      case Action.Approval approval -> writeTimer("", 0, approval.question(), out);
      case Action.Until(String time) -> writeTimer(time, 0, "", out);
      case Action.Delay(long ms) -> writeTimer("", ms, "", out);
      case Action.Probe probe ->
          out.u8(PROBE)
              .string(probe.file())
              .string(probe.url())
              .string(probe.contains())
              .varint(probe.everyMs());
      case Action.AwaitedJob job ->
          out.uses(Feature.SEPARATE_RUNS).u8(AWAITED_JOB).string(job.name()).map(job.params());
      case Action.DatasetWait(String dataset, String at) when at.isEmpty() ->
          out.uses(Feature.DATASETS).u8(DATASET_WAIT).string(dataset);
      case Action.DatasetWait(String dataset, String at) ->
          out.uses(Feature.DATASET_WAIT_TIMES).u8(DATASET_WAIT_AT).string(dataset).string(at);
    }
  }

  private static void writeSql(Action.Sql sql, ByteWriter out) {
    boolean plain = sql.setup().isEmpty() && !sql.hasOptions();
    out.u8(plain ? SQL : SQL_WITH_SETUP).string(sql.text()).string(sql.datasource());
    if (!plain) {
      out.string(sql.setup()).bool(sql.parallel()).bool(sql.retryStatement());
    }
    if (sql.hasOptions()) {
      out.uses(Feature.SQL_OPTIONS);
    }
  }

  private static void writeJob(Action.NestedJob job, ByteWriter out) {
    out.u8(job.assets().isNone() ? JOB : JOB_WITH_ASSETS).string(job.name());
    out.map(job.values().encoded()).varint(job.version());
    if (!job.assets().isNone()) {
      job.assets().write(out);
    }
  }

  private static void writeTimer(String time, long delayMs, String question, ByteWriter out) {
    out.uses(Feature.CONTROL_FLOW)
        .u8(TIMER_OR_APPROVAL)
        .string(time)
        .varint(delayMs)
        .string(question);
  }

  /** The parts of the action that are encoded as task options. */
  public static Map<TaskOption<?>, Object> options(Action action) {
    Map<TaskOption<?>, Object> none = Map.of();
    return switch (action) {
      case Action.PythonProgram _ -> TaskOption.PYTHON.setIn(none, true);
      case Action.Database database when !database.target().isNone() ->
          TaskOption.COPY.setIn(none, database.target());
      case Action.DetachedJob _ -> TaskOption.DETACHED.setIn(none, true);
      case Action.Approval approval -> TaskOption.APPROVAL.setIn(none, approval.form());
      case Action.Loop loop -> loop.itemOptions();
      default -> none;
    };
  }

  /** The stored options without those that {@link #read} has put into the action. */
  static Map<TaskOption<?>, Object> withoutKindOptions(Map<TaskOption<?>, Object> stored) {
    if (stored.isEmpty()) {
      return stored;
    }
    Map<TaskOption<?>, Object> rest = new TreeMap<>(stored);
    KIND_OPTIONS.forEach(rest::remove);
    return rest;
  }

  /** An expanded loop's action has no tag, so only the whole decoded task reveals it. */
  static Action.Loop readLoop(Map<TaskOption<?>, Object> stored) {
    Map<TaskOption<?>, Object> own = new TreeMap<>(stored);
    own.keySet().retainAll(KIND_OPTIONS);
    return new Action.Loop(own);
  }

  static Action read(int tag, ByteReader in, Map<TaskOption<?>, Object> options) {
    return switch (tag) {
      case COMMAND ->
          TaskOption.PYTHON.valueIn(options) ? readPython(in.strings()) : ofCommand(in.strings());
      case SCRIPT -> new Action.Script(in.string());
      case SQL -> new Action.Sql(in.string(), in.string()).into(TaskOption.COPY.valueIn(options));
      case SQL_WITH_SETUP ->
          new Action.Sql(in.string(), in.string(), in.string(), in.bool(), in.bool())
              .into(TaskOption.COPY.valueIn(options));
      case CHECKS -> new Action.Checks(in.string(), in.string(), in.list(Check::read));
      case EXTENSION -> new Action.Extension(in.word(), in.map());
      case FAKE -> new Action.Fake(in.string());
      case JOB, JOB_WITH_ASSETS -> {
        var job =
            new Action.NestedJob(
                in.word(),
                Values.of(in.map()),
                in.count(Integer.MAX_VALUE),
                tag == JOB ? Assets.NONE : Assets.read(in));
        yield TaskOption.DETACHED.valueIn(options)
            ? new Action.DetachedJob(job.name(), job.values().encoded())
            : job;
      }
      case TIMER_OR_APPROVAL -> readTimer(in.string(), in.varint(), in.string(), options);
      case DATASET_WAIT -> new Action.DatasetWait(in.string(), "");
      case DATASET_WAIT_AT -> new Action.DatasetWait(in.string(), in.string());
      case AWAITED_JOB -> new Action.AwaitedJob(in.word(), in.map());
      case PROBE -> new Action.Probe(in.string(), in.string(), in.string(), in.varint());
      default -> throw new ByteReader.MalformedException("an action of kind " + tag);
    };
  }

  private static Action readTimer(
      String time, long delayMs, String question, Map<TaskOption<?>, Object> options) {
    if (delayMs > 0) {
      return new Action.Delay(delayMs);
    }
    return time.isEmpty()
        ? new Action.Approval(question, TaskOption.APPROVAL.valueIn(options))
        : new Action.Until(time);
  }

  /** The action that a {@code command} in a job file, a request or the log stands for. */
  public static Action ofCommand(List<String> argv) {
    return argv.indexOf(Action.Sync.PROGRAM) == 0
        ? new Action.Sync(argv.subList(1, argv.size()))
        : new Action.Command(argv);
  }

  /** The arguments of an action that the log and the API represent as a command. */
  public static Optional<List<String>> command(Action action) {
    return Optional.ofNullable(
        switch (action) {
          case Action.Command(List<String> argv) -> argv;
          case Action.Sync(List<String> arguments) ->
              Stream.concat(Stream.of(Action.Sync.PROGRAM), arguments.stream()).toList();
          case Action.PythonProgram python -> arguments(python);
          case Action.Loop _ -> List.of("true");
          default -> null;
        });
  }

  /** Encodes the program as {@code KIND --OPTION=TEXT NAME=TEXT NAME:=JSON}. */
  private static List<String> arguments(Action.PythonProgram python) {
    List<String> argv = new ArrayList<>(List.of(python.kind()));
    python.options().forEach((name, text) -> argv.add("--" + name + "=" + text));
    python
        .params()
        .forEach((name, value) -> argv.add(name + (value.json() ? ":=" : "=") + value.text()));
    return argv;
  }

  private static Action readPython(List<String> argv) {
    Map<String, String> options = new TreeMap<>();
    Map<String, Action.Argument> params = new TreeMap<>();
    for (String argument : argv.stream().skip(1).toList()) {
      String[] parts = argument.split("=", 2);
      String text = parts[parts.length - 1];
      if (argument.startsWith("--")) {
        options.put(parts[0].substring(2), text);
      } else {
        params.put(parts[0].replace(":", ""), new Action.Argument(text, parts[0].endsWith(":")));
      }
    }
    return argv.indexOf(Action.Dbt.KIND) == 0
        ? new Action.Dbt(options, params)
        : new Action.Python(options, params);
  }

  /** The stored texts in which references are replaced. The size limits of a job count these. */
  public static Collection<String> storedTexts(Action action) {
    return switch (action) {
      case Action.JobCall job -> arguments(job).values();
      case Action.Wait wait -> fields(wait).values();
      case Action.Extension own ->
          Stream.concat(own.settings().keySet().stream(), own.texts().stream()).toList();
      case Action.Database database -> database.target().texts();
      case Action.Loop loop -> Stream.concat(Stream.of("true"), loop.texts().stream()).toList();
      default -> command(action).orElseGet(action::texts);
    };
  }

  public static Map<String, String> arguments(Action.JobCall call) {
    return call instanceof Action.NestedJob job ? job.values().encoded() : call.params();
  }

  /** The fields of a wait action. Retries hash them to identify a loop item. */
  public static Map<String, String> fields(Action.Wait wait) {
    Map<String, String> fields = new TreeMap<>();
    Action.Probe probe = wait instanceof Action.Probe own ? own : new Action.Probe("", "", "", 0);
    fields.put("file", probe.file());
    fields.put("url", probe.url());
    fields.put("contains", probe.contains());
    if (!(wait instanceof Action.Probe)) {
      fields.put("time", wait instanceof Action.Until(String time) ? time : "");
      fields.put("question", wait instanceof Action.Approval approval ? approval.question() : "");
    }
    if (wait instanceof Action.DatasetWait own && !own.at().isEmpty()) {
      fields.put("at", own.at());
    }
    return fields;
  }
}
