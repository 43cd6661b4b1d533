package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.SqlReference;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.Shells;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.jobfile.keys.FileVersion;
import dev.signalbox.jobfile.keys.Key;
import dev.signalbox.jobfile.keys.TaskKeys;
import dev.signalbox.jobfile.keys.TaskKind;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the references in a task's SQL, and rejects each one that would stay plain text. */
public final class StrictReferences {
  private static final String ROOTS =
      "params?|parameters|vars?|tasks?|run|self|state|each|item|secrets?|secret-files|inputs|outputs|steps|needs|matrix|env";

  /** Matches our references and their misspellings, none of which is valid in a shell. */
  private static final String BRACED =
      "\\$\\{\\{[^{}]{0,200}}}|\\$\\{\\s*(?:(?i:"
          + ROOTS
          + ")(?:\\.|\\[['\"])|each\\b)[^{}\\n]{0,1000}}?";

  /** Also matches the templates of Airflow and Kestra. */
  public static final Pattern RESEMBLING =
      Pattern.compile(
          BRACED
              + "|\\{\\{\\s*(?:ds|ds_nodash|ts|each|item|secret\\([^{}\\n]*|(?:item|taskrun|workflow|execution|trigger|flow|ti|task_instance|dag|dag_run|macros|params|vars?|inputs|outputs|steps|tasks|run)\\.\\w[^{}\\n]{0,200})\\s*}}"
              + "|\\$(?:params|vars|tasks)\\.[\\w.]+");

  /**
   * SQL has no other use for {@code ${name}}. A SQL file can be a template, with its own braces.
   */
  private static final Pattern IN_SQL_FILE = Pattern.compile(BRACED + "|\\$\\{\\w+}");

  private static final Pattern IN_SQL = Pattern.compile(RESEMBLING.pattern() + "|\\$\\{\\w+}");
  private static final Pattern SQL_COMMENT =
      Pattern.compile("(\\$\\{[^{}]*+}|'[^']*+'|\"[^\"]*+\")|--.*|/\\*(?s:.*?)(?:\\*/|\\z)");
  private static final Pattern QUOTED = Pattern.compile("\\$\\{[^{}]*+}|('[^']*+'|\"[^\"]*+\")");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}|\\$(\\w+)");
  private static final Pattern RUNS_CODE =
      Pattern.compile(
          "(\\S*/)?(((ba|da|k|z|a)?sh|python[0-9.]*)( -\\w+| pipefail)* -[a-z]*c|(node|perl|ruby|Rscript) -e)");

  /** What happens to a reference in the value of a key. */
  private enum Use {
    REPLACED,
    WITH_SECRETS,
    VARIABLES_ONLY,
    SQL,
    CODE,
    CONDITION,
    UNCHECKED,
    NEVER
  }

  private final JobContext context;
  private final Set<String> params;
  private final Set<List<Object>> reported = new HashSet<>();

  StrictReferences(JobContext context, Set<String> params) {
    this.params = params;
    this.context = context;
  }

  TaskSpec apply(TaskSpec task, Fields fields, @Nullable Fields defaults) {
    Check check = new Check(task, fields);
    for (Key<TaskSpec, ?> key : TaskKeys.TABLE.keys()) {
      key.node(fields).ifPresent(node -> check.visit(key.name(), "", node));
    }
    if (defaults != null && task.action() instanceof Action.Program) {
      defaults.entries("env").stream()
          .filter(entry -> !fields.hasInside("env", entry.key().text()))
          .forEach(entry -> check.visit("env", "", entry.value()));
    }
    file(task)
        .ifPresent(
            text ->
                check.scan(
                    "sql",
                    TaskKeys.SQL.node(fields).orElseThrow(),
                    Use.SQL,
                    IN_SQL_FILE.matcher(withoutComments(text))));
    TaskSpec recorded = record(task);
    // As in a loop's array of outputs, 10115 is text if it is listed beside 01234.
    boolean hasTextItems =
        TaskKeys.FOR_EACH.node(fields).orElse(null) instanceof YamlNode.Sequence list
            && !ForEach.hasTypedItems(fields)
            && list.items().stream().anyMatch(this::isText);
    boolean readsItem =
        task.callsInlineJob() || recorded.get(TaskOption.SQL_REFERENCES).containsKey("each");
    return hasTextItems && readsItem
        ? recorded.with(TaskOption.TEXT_ITEM, true).with(TaskOption.STRICT_REFERENCES, true)
        : recorded;
  }

  /** Quotes do not count in version 1, because a run's definition has them around every value. */
  private boolean isText(YamlNode item) {
    return !JsonArray.isJson(item.text())
        || (context.version() == FileVersion.V2
            && item instanceof YamlNode.Scalar scalar
            && !scalar.plain());
  }

  TaskSpec record(TaskSpec task) {
    Map<String, String> found = new TreeMap<>();
    List<SqlReference> references =
        sql(task)
            .filter(text -> text.contains("${"))
            .map(StrictReferences::withoutComments)
            .flatMap(References::braces)
            .flatMap(text -> SqlReference.parse(text).stream())
            .toList();
    references.forEach(reference -> found.put(reference.expression(), ""));
    TaskSpec strict =
        task.with(TaskOption.STRICT_REFERENCES, true)
            .with(TaskOption.SQL_REFERENCES, found)
            .with(TaskOption.TABLE_FILTER, references.stream().anyMatch(SqlReference::isTable));
    return !found.isEmpty()
            || hasUnreadFile(task)
            || References.expressions(strict).stream().anyMatch(Expression::needsStrictReferences)
        ? strict
        : task;
  }

  /** Adds the types that a worker could not tell from the values of the task's SQL references. */
  static TaskSpec withTypes(TaskSpec task, List<Parameter> declared) {
    Map<String, String> types = new TreeMap<>(task.get(TaskOption.SQL_REFERENCES));
    types.replaceAll(
        (text, _) ->
            typeOf(Expression.parse(text).orElseThrow(), declared)
                .map(Parameter.Type::word)
                .orElse(""));
    return task.with(TaskOption.SQL_REFERENCES, types);
  }

  private static Optional<Parameter.Type> typeOf(Expression reference, List<Parameter> declared) {
    String name = ValueNames.key(reference.path());
    if (!reference.filters().stream().allMatch(filter -> filter.name().equals("add"))) {
      return Optional.of(Parameter.Type.TEXT)
          .filter(_ -> reference.filters().getLast().name().equals("json"));
    }
    if (ValueNames.OF_SCHEDULE.contains(name) || name.matches("run\\.(date|time)")) {
      return Optional.of(Parameter.Type.DATETIME);
    }
    return declared.stream()
        .filter(each -> each.name().equals(name))
        .map(Parameter::type)
        .findFirst()
        .or(
            () ->
                Optional.of(Parameter.Type.TEXT)
                    .filter(_ -> reference.path().matches("(params|vars)\\.\\w+")));
  }

  /** Whether the task's SQL has this text, or is too large to tell. */
  boolean mayContain(TaskSpec task, String part) {
    return hasUnreadFile(task) || sql(task).anyMatch(text -> text.contains(part));
  }

  /** Whether the task's SQL has a match, or is too large to tell, or may import other SQL. */
  boolean mayMatch(TaskSpec task, Pattern pattern) {
    String file = task.files().sqlFile();
    return (!file.isEmpty() && !context.contents().containsKey(file))
        || sql(task).anyMatch(text -> pattern.matcher(text).find());
  }

  private boolean hasUnreadFile(TaskSpec task) {
    return !task.files().sqlFile().isEmpty() && file(task).isEmpty();
  }

  private Stream<String> sql(TaskSpec task) {
    return task.action() instanceof Action.Database
        ? Stream.concat(task.action().code().stream(), file(task).stream())
        : Stream.empty();
  }

  private Optional<String> file(TaskSpec task) {
    String name = task.files().sqlFile();
    return Optional.ofNullable(context.contents().get(name))
        .or(() -> Optional.ofNullable(context.contents().get(name + Assets.TEMPLATE)))
        .filter(_ -> !name.isEmpty())
        .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  private static String withoutComments(String sql) {
    return SQL_COMMENT.matcher(sql).replaceAll("$1");
  }

  /** {@code inner} is the innermost key above the value, or empty directly under the task's key. */
  private static Use use(String key, String inner) {
    return switch (key) {
      case "command",
          "workdir",
          "artifacts",
          "connections",
          "params",
          "python",
          "dbt",
          "for-each",
          "state-key",
          "dataset-key" ->
          Use.REPLACED;
      case "env" -> Use.WITH_SECRETS;
      case "script" -> Use.CODE;
      case "if", "repeat" -> Use.CONDITION;
      case "job", "description", "descriptions", "group" -> Use.UNCHECKED;
      default ->
          switch (key + "." + inner) {
            case "sql.", "setup.", "wait-for.sql", "checks.sql", "checks.where" -> Use.SQL;
            case "datasource.", "into.datasource", "container.", "container.image" ->
                Use.VARIABLES_ONLY;
            case "load.",
                "load.file",
                "load.delimiter",
                "load.encoding",
                "load.decimal",
                "load.date-format",
                "load.sheet",
                "load.items",
                "load.member",
                "into.table",
                "into.schema",
                "replicate.table",
                "replicate.tables",
                "replicate.exclude",
                "into.artifact",
                "into.file",
                "wait-for.file",
                "wait-for.url",
                "wait-for.contains",
                "wait-for.time",
                "wait-for.at",
                "wait-for.approval" ->
                Use.REPLACED;
            default -> TaskKind.EXTENSION.actions().contains(key) ? Use.WITH_SECRETS : Use.NEVER;
          };
    };
  }

  /** Checks the values of one task. */
  private final class Check {
    private final TaskSpec task;
    private final Fields fields;

    Check(TaskSpec task, Fields fields) {
      this.task = task;
      this.fields = fields;
    }

    void visit(String key, String inner, YamlNode node) {
      Use use = use(key, inner);
      if (use == Use.UNCHECKED) {
        return;
      }
      if (use != Use.SQL) {
        bareNames(key, node);
      }
      switch (node) {
        case YamlNode.Mapping map ->
            map.entries().forEach(entry -> visit(key, entry.key().text(), entry.value()));
        case YamlNode.Sequence list -> list.items().forEach(item -> visit(key, inner, item));
        case YamlNode.Scalar _ ->
            scan(
                key,
                node,
                key.equals("command") && isCode(node) ? Use.CODE : use,
                switch (use) {
                  case SQL -> IN_SQL.matcher(withoutComments(node.text()));
                  case CODE -> RESEMBLING.matcher(node.text().replaceAll("(?m)^[ \\t]*#.*", ""));
                  case CONDITION ->
                      RESEMBLING.matcher(QUOTED.matcher(node.text()).replaceAll("$1"));
                  default -> RESEMBLING.matcher(node.text());
                });
      }
    }

    /** Finds a parameter or the loop's item that is used as if it were an environment variable. */
    private void bareNames(String key, YamlNode node) {
      boolean inShell = key.equals("script") && Shells.isShellScript(node.text());
      Matcher found = VARIABLE.matcher(key.equals("script") && !inShell ? "" : node.text());
      while (found.find()) {
        String name = found.group(found.group(1) == null ? 2 : 1);
        boolean isItem =
            TaskKeys.FOR_EACH.isIn(fields) && found.group().matches("(?i)\\$\\{?item}?|\\$each");
        String meant =
            params.contains(name)
                ? (inShell ? "$SIGNALBOX_PARAM_" + name : "${params." + name + "}")
                : isItem
                    ? (inShell ? "$" + FanOut.VARIABLE : FanOut.ITEM)
                    : name.equals("GITHUB_OUTPUT") ? "$SIGNALBOX_VALUES" : "";
        if (!meant.isEmpty()
            && (inShell || found.group(1) != null)
            && !task.env().containsKey(name)
            && reported.add(List.of(node.place(), name))
            && !sets(node.text(), name)) {
          fields.report(
              key,
              node,
              ErrorCode.JOB_INVALID_VALUE,
              "has %s, which nothing sets; write %s, or set strict-references: false"
                  .formatted(found.group(), meant));
        }
      }
    }

    /** Whether a script gives the variable a value, itself or as an argument of jq. */
    private static boolean sets(String script, String name) {
      return Pattern.compile(
              "(?m)(^|[;\\s(])%1$s=(?!\"?\\$\\{?%1$s\\b)|\\b(for|read[-\\w ]*|arg|argjson) %1$s\\b"
                  .formatted(name))
          .matcher(script)
          .find();
    }

    /** Whether the argument is the program text in a command such as {@code sh -c TEXT}. */
    private boolean isCode(YamlNode argument) {
      List<String> before =
          TaskKeys.COMMAND.node(fields).orElseThrow().items().stream()
              .takeWhile(each -> !each.equals(argument))
              .limit(6)
              .map(YamlNode::text)
              .toList();
      return before.size() < 6 && RUNS_CODE.matcher(String.join(" ", before)).matches();
    }

    void scan(String key, YamlNode at, Use use, Matcher found) {
      while (found.find()) {
        String text = found.group();
        boolean isShellVariable =
            key.equals("script") && text.matches("\\$\\{each[^.]*") && sets(at.text(), "each");
        Optional<String> problem = isShellVariable ? Optional.empty() : problem(text, use);
        if (problem.isPresent() && reported.add(List.of(at.place(), text))) {
          fields.report(
              key,
              at,
              ErrorCode.JOB_INVALID_VALUE,
              "has " + Problems.printable(Bounds.cut(text, 80)) + ", which " + problem.get());
        }
      }
    }

    private Optional<String> problem(String text, Use use) {
      if (text.matches("\\$\\{secret(s|-files)\\.[\\w.-]+}")) {
        return Optional.of(
                "works only in \"env\" and \"http\"; list the secret under \"secrets\", or name a data source from: signalbox connection set NAME URL --secret password=SECRET")
            .filter(_ -> use != Use.WITH_SECRETS);
      }
      Matcher braces = Expression.BRACES.matcher(text);
      SqlReference reference =
          braces.matches() ? SqlReference.parse(braces.group(1)).orElse(null) : null;
      if (reference == null) {
        return Optional.of(
            "is not a valid reference; "
                + ReferenceAdvice.of(text)
                + (use == Use.CODE ? " in \"env\", and use that variable" : "")
                + ", or set strict-references: false for plain text");
      }
      return switch (use) {
        case CODE ->
            Optional.of(
                "is never inserted into code; add env: {NAME: \""
                    + text
                    + "\"}, and use \"$NAME\"");
        case CONDITION -> Optional.of("is plain text inside quotes; remove them");
        case NEVER, UNCHECKED -> Optional.of("is not replaced in this key; write the value itself");
        case VARIABLES_ONLY ->
            Optional.of("is not replaced in this key; only ${vars.NAME} is")
                .filter(_ -> !EarlyVariables.areIn(text));
        case REPLACED, WITH_SECRETS, SQL ->
            reference.isName() && use != Use.SQL
                ? Optional.of(
                    "has the filter " + reference.filter() + " outside SQL; remove the filter")
                : withoutValue(reference.parsed());
      };
    }

    private Optional<String> withoutValue(Expression reference) {
      if (task.isApproval() && reference.path().equals("run.url")) {
        return Optional.of("has no value in an approval, whose alert links to the run anyway");
      }
      boolean loops = TaskKeys.FOR_EACH.isIn(fields) || task.isRound();
      if (reference.root().equals("each") && !loops) {
        return Optional.of(
            "has no value without \"for-each\"; a nested job gets its caller's item through \"params\"");
      }
      if (reference.root().equals("self") && reference.fallback() == null) {
        return Optional.of(
            "has no value in the first attempt; give it a default, as in ${"
                + reference.path()
                + ":-0}");
      }
      String name = reference.name(List.of()).replaceFirst("^state\\.", "");
      return Optional.of("has no value; declare it, as in state: {" + name + ": INITIAL}")
          .filter(
              _ ->
                  reference.root().equals("state")
                      && !task.get(TaskOption.STATE).containsKey(name));
    }
  }
}
