package dev.signalbox.jobfile.testing;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.text.Times;
import dev.signalbox.jobfile.schedule.WindowText;
import dev.signalbox.jobfile.testing.JobTest.Expected;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlJson;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Reads a file of tests: {@code *.test.yaml}. */
public final class TestFile {
  private static final int ITEMS_MAX = 10_000;
  private static final List<String> KEYS =
      List.of(
          "run",
          "params",
          "tick",
          "from",
          "to",
          "given",
          "variables",
          "vars",
          "real",
          "datasources",
          "connections",
          "secrets",
          "timeout",
          "seed",
          "kind",
          "task-state",
          "updates",
          "expect");
  private static final List<String> EXPECT_KEYS =
      List.of(
          "state",
          "tasks",
          "order",
          "runs",
          "times",
          "assets",
          "values",
          "alerts",
          "sql",
          "task-state",
          "windows",
          "parts",
          "datasets",
          "warnings");
  private static final List<String> KINDS =
      List.of("manual", "scheduled", "event", "webhook", "backfill", "dataset");
  private static final String REAL = "\"real: true\"";
  private static final String TIME =
      "a date such as 2026-01-31, or a time such as 2026-01-31T12:00:00Z";

  private final Problems problems = new Problems();

  public sealed interface Result {
    /** A valid test file. The job paths, if any, are relative to its directory. */
    record Good(List<String> jobs, List<JobTest> tests) implements Result {}

    record Bad(List<Problem> problems) implements Result {}
  }

  private TestFile() {}

  public static Result parse(byte[] content) {
    TestFile file = new TestFile();
    Optional<YamlNode> root = new YamlReader(file.problems).read(content);
    Optional<Result> good = root.map(file::read);
    return good.isPresent() && file.problems.isEmpty()
        ? good.get()
        : new Result.Bad(file.problems.all());
  }

  private Result read(YamlNode root) {
    Fields fields =
        Fields.of(problems, "the file", Fields.withoutExtensions(root), List.of("jobs", "tests"));
    List<String> jobs =
        fields.texts("jobs", ITEMS_MAX, Bounds.PATH_BYTES_MAX, "; write [FILE]").orElse(List.of());
    List<JobTest> tests = new ArrayList<>();
    if (fields.isMap() && !fields.has("tests")) {
      problems.add(
          fields.place(), ErrorCode.JOB_MISSING_KEY, "the file has no \"tests\"; add some");
    }
    fields
        .node("tests")
        .ifPresent(
            node -> map("\"tests\"", node, this::test).forEach((name, test) -> tests.add(test)));
    return new Result.Good(jobs, tests);
  }

  /** Reads a map with arbitrary keys. */
  private <T> Map<String, T> map(String what, YamlNode node, BiFunction<String, YamlNode, T> read) {
    Map<String, T> all = new LinkedHashMap<>();
    if (!(node instanceof YamlNode.Mapping map) || map.entries().size() > ITEMS_MAX) {
      problems.add(
          node.place(),
          ErrorCode.JOB_WRONG_TYPE,
          what + " must be a map of at most " + ITEMS_MAX + " names");
      return all;
    }
    for (YamlNode.Entry entry : map.entries()) {
      if (all.put(entry.key().text(), read.apply(entry.key().text(), entry.value())) != null) {
        Fields.duplicate(problems, entry.key(), what);
      }
    }
    return all;
  }

  /** Rejects expectations that this kind of test would not check. */
  private void reject(Fields expected, List<String> keys, String what) {
    for (String key : keys) {
      if (expected.has(key)) {
        problems.add(
            expected.keyPlace(key),
            ErrorCode.JOB_INVALID_VALUE,
            Problems.quote(key) + " is only valid in tests with " + what);
      }
    }
  }

  private JobTest test(String name, YamlNode node) {
    String what = "test " + Problems.quote(name);
    Fields fields = Fields.of(problems, what, node, KEYS);
    boolean between = fields.has("from") || fields.has("to");
    if (fields.isMap()
        && (between == fields.has("run") || fields.has("from") != fields.has("to"))) {
      problems.add(
          fields.place(),
          ErrorCode.JOB_INVALID_VALUE,
          what + " needs either \"run\" (a job name), or \"from\" and \"to\" (to test schedules)");
    }
    if (fields.isMap() && !fields.has("expect")) {
      problems.add(fields.place(), ErrorCode.JOB_MISSING_KEY, what + " has no \"expect\"; add it");
    }
    long from = time(fields, "from", false);
    long to = time(fields, "to", true);
    if (from > to && to >= 0) {
      problems.add(
          fields.keyPlace("to"),
          ErrorCode.JOB_INVALID_VALUE,
          what + " has a \"to\" that is before its \"from\"");
    }
    boolean real = real(fields, between);
    long tick = time(fields, "tick", false);
    long runStartMs = tick < 0 ? JobTest.START_MS_DEFAULT : tick;
    var given = new TestGiven(problems, mapAt(fields, "given", (_, results) -> results));
    return new JobTest(
        name,
        fields.fullName("run").orElse(""),
        params(fields),
        tick,
        tick >= 0 && fields.node("tick").filter(day -> Times.isDay(day.text())).isPresent(),
        from,
        to,
        given.tasks(),
        given.cases(real),
        setup(fields),
        real,
        fields.checked("kind", KINDS::contains, "one of " + String.join(", ", KINDS)).orElse(""),
        mapAt(fields, "task-state", this::valuesByName),
        TestUpdates.read(fields, real, between ? from : runStartMs, to < 0 ? Long.MAX_VALUE : to),
        fields
            .node("expect")
            .map(expect -> expected(expect, between, real))
            .orElse(Expected.NOTHING));
  }

  private TestSetup setup(Fields fields) {
    if (fields.has("vars") && fields.has("variables")) {
      fields.report(
          "vars", ErrorCode.JOB_INVALID_VALUE, "is another name for \"variables\"; use only one");
    }
    Map<String, TestSetup.Value> secrets = mapAt(fields, "secrets", this::value);
    return new TestSetup(
        mapAt(fields, fields.has("vars") ? "vars" : "variables", this::value),
        secrets,
        mapAt(fields, "datasources", (name, node) -> source(name, node, secrets.keySet())),
        mapAt(fields, "connections", this::connection),
        fields.node("seed").map(this::seeds).orElse(Map.of()),
        fields
            .checked("timeout", text -> Spans.parse(text).orElse(0) > 0, Spans.FORM)
            .map(text -> Spans.parse(text).orElseThrow())
            .orElse(TestSetup.TIMEOUT_MS_DEFAULT));
  }

  private TestSetup.Value value(String key, YamlNode node) {
    if (node instanceof YamlNode.Scalar scalar && scalar.isNull()) {
      problems.add(
          node.place(),
          ErrorCode.JOB_WRONG_TYPE,
          Problems.quote(key) + " has no value; write a string or {env: NAME}");
    }
    if (!(node instanceof YamlNode.Mapping)) {
      return new TestSetup.Value(text(key, node), false);
    }
    Fields fields = Fields.of(problems, Problems.quote(key), node, List.of("env"));
    require(fields, "env");
    return new TestSetup.Value(
        fields.checked("env", Bounds::isVariable, "the name of an environment variable").orElse(""),
        true);
  }

  private Map<String, TestSetup.Value> connection(String name, YamlNode node) {
    if (!(node instanceof YamlNode.Mapping map)) {
      return Map.of(Connection.URL, value(name, node));
    }
    Map<String, TestSetup.Value> options = new TreeMap<>();
    map.entries()
        .forEach(each -> options.put(each.key().text(), value(each.key().text(), each.value())));
    return options;
  }

  private TestSetup.Source source(String name, YamlNode node, Set<String> secrets) {
    if (!(node instanceof YamlNode.Mapping map)
        || map.entries().stream().anyMatch(entry -> entry.key().text().equals("env"))) {
      return new TestSetup.Source(value(name, node), "", "");
    }
    Fields fields =
        Fields.of(
            problems,
            "data source " + Problems.quote(name),
            node,
            List.of("url", "user", "password-secret"));
    require(fields, "url");
    return new TestSetup.Source(
        fields.node("url").map(url -> value("url", url)).orElse(new TestSetup.Value("", false)),
        fields.text("user", Datasource.BYTES_MAX).orElse(""),
        fields
            .checked("password-secret", secrets::contains, "a name in the test's \"secrets\"")
            .orElse(""));
  }

  static void require(Fields fields, String key) {
    if (!fields.has(key) && !fields.hasUnknown()) {
      fields.report(ErrorCode.JOB_MISSING_KEY, "has no " + Problems.quote(key) + "; add it");
    }
  }

  private Map<String, String> seeds(YamlNode node) {
    return node instanceof YamlNode.Mapping
        ? textsByName("seed", node)
        : Map.of(Datasource.DEFAULT, text("seed", node));
  }

  /**
   * Reads one entry of a test's expected SQL results. It is either {@code QUERY: ROWS}, for the
   * default database, or a data source's name with a map of such entries.
   */
  private List<JobTest.Query> queries(String key, YamlNode node) {
    return node instanceof YamlNode.Mapping
        ? textsByName(key, node).entrySet().stream()
            .map(each -> new JobTest.Query(key, each.getKey(), each.getValue()))
            .toList()
        : List.of(new JobTest.Query(Datasource.DEFAULT, key, text(key, node)));
  }

  private static Map<String, String> params(Fields fields) {
    return fields
        .node("params")
        .map(node -> fields.variables("params", YamlJson.flattenValues(node), Bounds.PARAMS_MAX))
        .orElse(Map.of());
  }

  private Map<String, String> valuesByName(String task, YamlNode node) {
    return textsByName(task, YamlJson.flattenValues(node));
  }

  private boolean real(Fields fields, boolean between) {
    boolean real = fields.flag("real").orElse(false);
    if (between) {
      reject(fields, List.of("real", "kind", "task-state"), "\"run\"");
    }
    reject(
        fields,
        real
            ? List.of("kind")
            : List.of("seed", "datasources", "connections", "secrets", "timeout"),
        real ? "no " + REAL : REAL);
    if (fields.node("kind").filter(kind -> kind.text().equals("dataset")).isPresent()) {
      require(fields, "updates");
      reject(fields, List.of("params", "tick"), "another \"kind\"; the updates set the window");
    }
    return real;
  }

  private String text(String key, YamlNode node) {
    if (!(node instanceof YamlNode.Scalar)) {
      problems.add(
          node.place(), ErrorCode.JOB_WRONG_TYPE, Problems.quote(key) + " must be a string");
    }
    return node.text();
  }

  private Map<String, String> textsByName(String key, YamlNode node) {
    return map(Problems.quote(key), node, this::text);
  }

  private <T> Map<String, T> mapAt(
      Fields fields, String key, BiFunction<String, YamlNode, T> read) {
    return fields.node(key).map(node -> map(Problems.quote(key), node, read)).orElse(Map.of());
  }

  static long time(Fields fields, String key, boolean last) {
    return fields
        .checked(key, text -> parse(text, last).isPresent(), TIME)
        .map(text -> parse(text, last).orElse(-1))
        .orElse(-1L);
  }

  private static OptionalLong parse(String text, boolean last) {
    return last ? Times.parseLast(text, ZoneOffset.UTC) : Times.parse(text, ZoneOffset.UTC);
  }

  private static List<String> texts(YamlNode node) {
    return node.items().stream().map(YamlNode::text).toList();
  }

  private Expected expected(YamlNode node, boolean between, boolean real) {
    Fields fields = Fields.of(problems, "\"expect\"", node, EXPECT_KEYS);
    reject(
        fields,
        real ? List.of("alerts", "runs", "windows", "parts") : List.of("sql"),
        real ? "no " + REAL : REAL);
    if (between) {
      reject(
          fields, List.of("state", "tasks", "order", "assets", "values", "task-state"), "\"run\"");
    } else {
      reject(fields, List.of("times"), "\"from\" and \"to\"");
    }
    return new Expected(
        fields.node("state").map(state -> word(state, RunState.values())).orElse(""),
        mapAt(fields, "tasks", (task, state) -> word(state, TaskState.values())),
        fields
            .texts("order", Bounds.TASKS_MAX, Bounds.NAME_CHARS_MAX, "; write [FIRST, SECOND]")
            .orElse(List.of()),
        mapAt(fields, "runs", this::text),
        mapAt(fields, "times", (job, times) -> texts(times)),
        mapAt(fields, "assets", this::text),
        mapAt(fields, "values", this::valuesByName),
        mapAt(fields, "alerts", this::textsByName),
        mapAt(fields, "sql", this::queries).values().stream().flatMap(List::stream).toList(),
        mapAt(fields, "task-state", this::valuesByName),
        mapAt(fields, "windows", (job, windows) -> texts(windows)),
        mapAt(fields, "datasets", this::text),
        mapAt(fields, "parts", this::parts),
        fields
            .texts("warnings", ITEMS_MAX, Bounds.NAME_CHARS_MAX, "; write [CODE], or [] for none")
            .orElse(null));
  }

  private List<JobTest.Part> parts(String dataset, YamlNode node) {
    return map(Problems.quote(dataset), node, this::part).values().stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<JobTest.Part> part(String text, YamlNode node) {
    Optional<Selector> selector = Selector.parse(text);
    if (selector.flatMap(each -> WindowText.parse(each.window())).isEmpty()) {
      problems.add(
          node.place(),
          ErrorCode.JOB_INVALID_VALUE,
          selector.isEmpty()
              ? Selector.problem(text)
              : Problems.quote(text) + " has no window; start it with " + WindowText.FORM);
    }
    String state = word(node, PartStates.Status.values());
    return selector.map(each -> new JobTest.Part(text, each, state));
  }

  private String word(YamlNode node, Enum<?>[] states) {
    String text = node.text().toUpperCase(Locale.ROOT);
    List<String> known = Arrays.stream(states).map(Enum::name).toList();
    if (!known.contains(text)) {
      problems.add(
          node.place(),
          ErrorCode.JOB_INVALID_VALUE,
          Problems.quote(text.toLowerCase(Locale.ROOT))
              + " is not a valid state; expected one of "
              + String.join(", ", known).toLowerCase(Locale.ROOT));
    }
    return text;
  }
}
