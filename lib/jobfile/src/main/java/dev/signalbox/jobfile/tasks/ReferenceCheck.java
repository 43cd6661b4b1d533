package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import dev.signalbox.jobfile.keys.TaskKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds references that can never have a value in their location. In a program's arguments and
 * environment they cause only a hint, because the program may interpret the text itself.
 */
record ReferenceCheck(TaskSpec task, List<Parameter> declared) {
  /** Matches SQL function calls that read a run, state or task variable. */
  private static final Pattern READ_IN_SQL =
      Pattern.compile(
          "(?i:getvariable\\s*\\(\\s*'|current_setting\\s*\\(\\s*'signalbox\\.)((?:run|state|tasks)\\.[\\w.-]+)'");

  private static final Pattern SETS_VARIABLE =
      Pattern.compile("(?i)\\bset\\s+variable\\b|set_config|signalbox\\.[\\w.]+\"?\\s*(=|to\\b)");

  private static final String NEEDS_STRICT = " needs \"version: 2\", or strict-references: true";

  /** Hints for references in conditions that never have a value, and so use their default. */
  List<String> hints() {
    return inConditions(each -> each.fallback() != null);
  }

  private List<String> inConditions(Predicate<Expression> selected) {
    List<String> problems = new ArrayList<>();
    for (Expression each :
        Condition.references(task.when().condition(), true).stream().filter(selected).toList()) {
      if (each.root().equals("self")) {
        problems.add(
            each.path() + " has no value in \"if\", which is evaluated before the first attempt");
      } else if (each.root().equals("state") && task.fanOut().isDue()) {
        problems.add(
            each.path()
                + " has no value in the \"if\" of a loop, because each item has its own state");
      } else if (each.root().equals("state")) {
        undeclaredState(each).ifPresent(problems::add);
      }
    }
    Condition.references(task.get(TaskOption.REPEAT).until(), true).stream()
        .filter(selected)
        .filter(each -> each.root().equals("state"))
        .forEach(each -> undeclaredState(each).ifPresent(problems::add));
    return problems;
  }

  List<String> problems() {
    List<String> problems = inConditions(each -> each.fallback() == null);
    if (References.conditionReads(task, "each") && (!task.fanOut().isDue() || task.isRound())) {
      problems.add("each has no value, because the task has no \"for-each\"");
    }
    if (Condition.references(task.get(TaskOption.REPEAT).until(), true).stream()
        .anyMatch(each -> each.root().equals("each"))) {
      problems.add("each has no value in \"until\"; let the task output what is compared");
    }
    ownTexts()
        .flatMap(References::braces)
        .forEach(text -> inOwnText(text).ifPresent(problems::add));
    References.expressions(task).stream()
        .filter(each -> each.needsStrictReferences() && !task.get(TaskOption.STRICT_REFERENCES))
        .forEach(each -> problems.add(each.written() + NEEDS_STRICT));
    inSql().forEach(name -> inSql(name).ifPresent(problems::add));
    References.expressions(task).forEach(each -> wrongType(each).ifPresent(problems::add));
    return problems;
  }

  /** The task's strings that Signalbox interprets itself instead of passing to a program. */
  private Stream<String> ownTexts() {
    boolean passedOn =
        task.action() instanceof Action.Program
            && !(task.action() instanceof Action.Copy || task.action() instanceof Action.Extension);
    return Stream.of(
            passedOn ? List.<String>of() : task.action().texts(),
            List.of(task.workdir(), task.files().workspace()),
            task.files().artifacts())
        .flatMap(List::stream);
  }

  private Optional<String> inOwnText(String text) {
    Expression found = Expression.parse(text).orElse(null);
    if (found == null) {
      return text.matches("run\\.\\w+")
          ? Optional.of(text + " is not a known name")
          : Optional.empty();
    }
    if (found.hasQuotedField() || Expression.parse(text, task).isPresent()) {
      return Optional.empty();
    }
    return switch (found.root()) {
      case "each" ->
          Optional.of("${" + text + "} has no value, because the task has no \"for-each\"");
      case "self" ->
          Optional.of(
              "${%s} has no value in the first attempt; give it a default, as in ${%s:-none}"
                  .formatted(text, found.path()));
      case "run" -> Optional.of(found.path() + NEEDS_STRICT);
      default -> undeclaredState(found);
    };
  }

  private Stream<String> inSql() {
    String code =
        task.action() instanceof Action.Database ? String.join("\n", task.action().code()) : "";
    return code.isEmpty() || SETS_VARIABLE.matcher(code).find()
        ? Stream.empty()
        : READ_IN_SQL.matcher(code).results().map(found -> found.group(1));
  }

  private Optional<String> inSql(String name) {
    Expression found = Expression.parse(name).orElse(null);
    if (found == null || found.needsStrictReferences()) {
      return name.equals("run.commit")
          ? Optional.empty()
          : Optional.of(name + " is not a known name");
    }
    if (found.root().equals("state")) {
      return undeclaredState(found);
    }
    boolean upstream =
        found
            .source(
                source ->
                    task.needs().contains(source) || task.get(TaskOption.READS).contains(source))
            .isPresent();
    return !found.root().equals("tasks") || upstream
        ? Optional.empty()
        : Optional.of(
            name + " has no value, because it names no upstream task; add its task to \"needs\"");
  }

  private Optional<String> undeclaredState(Expression reference) {
    String name = reference.name(List.of()).substring("state.".length());
    if (task.get(TaskOption.STATE).containsKey(name)) {
      return Optional.empty();
    }
    TaskKind kind = TaskKind.of(task.action());
    return Optional.of(
        "state."
            + name
            + " has no value; "
            + (task.action() instanceof Action.Program
                ? "declare it, as in state: {" + name + ": INITIAL}"
                : "a task with \"" + kind.action() + "\" has no state"));
  }

  /** Evaluates the reference with a sample of its parameter's type. */
  private Optional<String> wrongType(Expression reference) {
    String name = ValueNames.key(reference.name(List.of()));
    Parameter parameter =
        declared.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
    // JSON fields and the contents of text parameters have no declared type to check.
    if (parameter == null
        || parameter.type() == Parameter.Type.TEXT
        || (parameter.type().isJson() && !ValueNames.key(reference.path()).equals(name))) {
      return Optional.empty();
    }
    String sample =
        switch (parameter.type()) {
          case TEXT, INTEGER, NUMBER -> "1";
          case BOOLEAN -> "true";
          case DATE -> "2026-01-31";
          case DATETIME -> "2026-01-31T09:30:00Z";
          case TIME -> "09:30";
          case DURATION -> "3650d";
          case LIST -> "[1]";
          case OBJECT -> "{}";
        };
    // Only the first filter: the input type of later ones may depend on a list's real items.
    Expression first =
        new Expression(reference.path(), null, reference.filters().stream().limit(1).toList());
    try {
      var _ =
          Resolver.of(
                  task,
                  new Scope(
                      Values.NONE.with(name, TypedValue.untyped(sample)),
                      declared,
                      null,
                      ValueRules.CURRENT))
              .evaluate(first);
      return Optional.empty();
    } catch (ExpressionException e) {
      return Optional.of(
          "params.%s has the type %s, which has %s"
              .formatted(
                  name,
                  parameter.type().word(),
                  ValueNames.key(reference.path()).equals(name)
                      ? "no such filter: " + first.filters().getFirst().name()
                      : "no fields"));
    }
  }
}
