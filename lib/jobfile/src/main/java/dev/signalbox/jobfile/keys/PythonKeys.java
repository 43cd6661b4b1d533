package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DbtState;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlJson;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The keys of Python and dbt tasks. */
public final class PythonKeys {
  static final KeyTable<Action.PythonProgram> DBT = new KeyTable<>("dbt");

  private static final String NAME = "[\\p{L}_][\\p{L}0-9_.]*";
  static final Type<String> TARGET =
      Type.text(
          "text",
          text -> text.matches(NAME + ":" + NAME + "|[^:\\x00]+\\.py(:" + NAME + ")?"),
          "a function such as \"etl.orders:extract\", or a script such as report.py");

  private static final Type<String> TEXT =
      Type.SCALAR.as("", (fields, key) -> fields.text(key, Bounds.PATH_BYTES_MAX));
  private static final Type<String> SELECTION =
      Type.anyOf(Type.STRING, Type.STRINGS).as("", PythonKeys::selection);

  private static final List<Key<Action.PythonProgram, String>> DBT_KEYS =
      List.of(
          dbt(
              "project",
              Type.PATH,
              "The directory with `dbt_project.yml`. Default: the working directory."),
          dbt(
              "command",
              Type.oneOf(
                  List.of(
                      "build",
                      "run",
                      "test",
                      "seed",
                      "snapshot",
                      "source freshness",
                      "run-operation")),
              "The dbt command. Default: `build`."),
          dbt("select", SELECTION, "The nodes to run, in dbt's selection syntax. Default: all."),
          dbt("exclude", SELECTION, "The nodes to leave out."),
          dbt("selector", TEXT, "A selector of `selectors.yml`."),
          dbt(
              "target",
              TEXT,
              "A target of your own `profiles.yml`, used instead of the task's `datasource`."),
          dbt(
              "schema",
              TEXT,
              "The schema in the task's `datasource`. Default: `main` in DuckDB, `public` in PostgreSQL."),
          dbt("threads", TEXT, "How many nodes run at a time. Default: the profile's, or 4."),
          dbt("full-refresh", TEXT, "If `true`, rebuilds incremental models."),
          dbt(
              "macro",
              TEXT,
              "The macro of `run-operation`. It gets those `params` that it declares as arguments."),
          dbt(
              "event-time",
              Type.oneOf(List.of("window", "none")),
              "What microbatch models build: the run's window, or dbt's own range. Default: dbt's range if it covers the window, and otherwise the window."),
          dbt(
              DbtState.OPTION,
              Type.FULL_NAME,
              "A registered job. `state:` selectors and `defer` use the manifest of its last successful run."),
          dbt(
              "defer",
              TEXT,
              "If `true`, models that are neither selected nor built are read where `state` has built them."));

  /** Prefix for storing each dbt argument separately, so a substituted value stays one argument. */
  private static final String ARGUMENT = "args.";

  private static final Key<Action.PythonProgram, List<String>> ARGS =
      DBT.key(
              "args",
              Type.texts(Type.SCALAR, Bounds.ARGV_MAX, Bounds.PATH_BYTES_MAX, "[\"--fail-fast\"]"),
              "Further arguments of the dbt command.")
          .from(
              task ->
                  IntStream.iterate(0, at -> at + 1)
                      .mapToObj(at -> task.options().get(ARGUMENT + at))
                      .takeWhile(Objects::nonNull)
                      .toList());

  private PythonKeys() {}

  private static Key<Action.PythonProgram, String> dbt(
      String name, Type<String> type, String description) {
    return DBT.key(name, type, description).alwaysWritten().from(task -> task.options().get(name));
  }

  private static Optional<String> selection(Fields fields, String key) {
    return fields.holds(key, YamlNode.Sequence.class)
        ? fields
            .texts(key, Bounds.ARGV_MAX, Bounds.PATH_BYTES_MAX, "")
            .map(items -> String.join(" ", items))
        : fields.text(key, Bounds.PATH_BYTES_MAX);
  }

  public static boolean areIn(Fields task) {
    return TaskKeys.PYTHON.isIn(task) || TaskKeys.DBT.isIn(task);
  }

  public static Action read(Fields task, Fields job) {
    Map<String, String> options = new TreeMap<>();
    TaskKeys.REQUIREMENTS.find(task).ifPresent(file -> options.put("requirements", file));
    if (TaskKeys.PYTHON.isIn(task)) {
      options.put("target", TaskKeys.PYTHON.get(task));
      return new Action.Python(options, params(task, job));
    }
    Fields dbt = DBT.open(task, TaskKeys.DBT);
    DBT_KEYS.forEach(key -> key.find(dbt).ifPresent(text -> options.put(key.name(), text)));
    List<String> arguments = ARGS.get(dbt);
    IntStream.range(0, arguments.size())
        .forEach(at -> options.put(ARGUMENT + at, arguments.get(at)));
    check(dbt, options);
    return new Action.Dbt(options, params(task, job));
  }

  private static void check(Fields dbt, Map<String, String> options) {
    if ("run-operation".equals(options.get("command")) != options.containsKey("macro")) {
      dbt.report(
          options.containsKey("macro") ? "macro" : "command",
          ErrorCode.JOB_INVALID_VALUE,
          "needs both \"command: run-operation\" and \"macro\"");
    }
    if (options.containsKey("defer") && !options.containsKey(DbtState.OPTION)) {
      dbt.report("defer", ErrorCode.JOB_INVALID_VALUE, "needs \"state\"");
    }
    for (var pair :
        List.of(
            List.of("schema", "target"),
            List.of("select", "macro"),
            List.of("select", "selector"),
            List.of("exclude", "selector"))) {
      if (options.keySet().containsAll(pair)) {
        dbt.report(
            pair.getFirst(),
            ErrorCode.JOB_INVALID_VALUE,
            "cannot be used with " + Problems.quote(pair.getLast()));
      }
    }
  }

  /** Reads the Python arguments. A task written at the job's top level gets the job's params. */
  private static Map<String, Action.Argument> params(Fields task, Fields job) {
    Map<String, Action.Argument> params = new TreeMap<>();
    Set<String> typed = new HashSet<>();
    for (YamlNode.Entry declared : entries(JobKeys.PARAMS.node(job).orElse(null))) {
      String reference = "${params." + declared.key().text() + "}";
      if (declared.value().text().matches("true|false")
          || entries(declared.value()).stream()
              .anyMatch(
                  each ->
                      each.key().text().equals("type")
                          && each.value().text().matches("integer|number|boolean"))) {
        typed.add(reference);
      }
      if (task.place().equals(job.place())) {
        params.put(
            declared.key().text(), new Action.Argument(reference, typed.contains(reference)));
      }
    }
    Map<String, String> texts = TaskKeys.params(task);
    for (YamlNode.Entry given : entries(TaskKeys.PARAMS.node(task).orElse(null))) {
      String json = YamlJson.json(given.value());
      String text = texts.getOrDefault(given.key().text(), "");
      params.put(
          given.key().text(),
          json.startsWith("\"")
              ? new Action.Argument(text, typed.contains(text))
              : new Action.Argument(json, true));
    }
    return params;
  }

  private static List<YamlNode.Entry> entries(@Nullable YamlNode node) {
    return node instanceof YamlNode.Mapping map ? map.entries() : List.of();
  }

  /** Writes the arguments with their types, so the number 5 differs from the string "5". */
  static Map<String, Object> writeParams(Action.PythonProgram task) {
    Map<String, Object> written = new TreeMap<>();
    task.params()
        .forEach(
            (name, value) ->
                written.put(
                    name,
                    JsonArray.isJson(value.text())
                        ? new YamlJson.Typed(
                            value.json() ? value.text() : JsonArray.quoted(value.text()))
                        : value.text()));
    return written;
  }

  /** Quotes all scalars: a Python argument may be null, which {@code Fields.variables} rejects. */
  static YamlNode withNullsAsText(YamlNode.Mapping params) {
    return new YamlNode.Mapping(
        params.place(),
        params.entries().stream()
            .map(
                each ->
                    each.value() instanceof YamlNode.Scalar value
                        ? new YamlNode.Entry(
                            each.key(), new YamlNode.Scalar(value.place(), value.text(), false))
                        : each)
            .toList());
  }
}
