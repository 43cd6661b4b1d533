package dev.signalbox.core.expression;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what a task refers to, without evaluating anything. Results are {@link ValueNames}. */
public final class References {
  private static final Pattern IN_SQL =
      Pattern.compile(
          "(?i:getvariable\\s*\\(\\s*'|'signalbox\\.|@['\"`]|name\\s*=\\s*')((?:run|self|tasks|params)\\.[\\w.-]+)['\"`]");

  private static final Pattern SQL_VARIABLE = Pattern.compile("(?i)getvariable\\s*\\(");

  private References() {}

  /** The parameters, variables and outputs in the task's texts, loop and conditions. */
  public static Set<String> of(TaskSpec task) {
    return names(task, true);
  }

  /** Like {@link #of}, without the references that have a default. */
  public static Set<String> required(TaskSpec task) {
    return names(task, false);
  }

  private static Set<String> names(TaskSpec task, boolean withDefaults) {
    Set<String> names = new LinkedHashSet<>();
    if (task.get(TaskOption.EXPRESSIONS)) {
      expressions(task).stream()
          .filter(each -> withDefaults || each.fallback() == null)
          .map(each -> each.name(task.get(TaskOption.READS)))
          .filter(name -> Expression.plain(name).isPresent())
          .forEach(name -> names.add(ValueNames.key(name)));
      return names;
    }
    task.texts().forEach(text -> names.addAll(inText(text)));
    if (!task.fanOut().over().isEmpty()) {
      names.add(ValueNames.key(task.fanOut().over()));
    }
    Condition.references(task.when().condition(), false).stream()
        .map(Expression::path)
        .sorted()
        .forEach(name -> names.add(ValueNames.key(name)));
    return names;
  }

  /** The names in the text's simple references (no default or filter), in order with duplicates. */
  public static List<String> inText(String text) {
    return braces(text)
        .flatMap(each -> Expression.plain(each).stream())
        .map(each -> ValueNames.key(each.path()))
        .toList();
  }

  /** The text between the braces of each candidate reference. */
  public static Stream<String> braces(String text) {
    return text.contains("${")
        ? Expression.BRACES.matcher(text).results().map(found -> found.group(1))
        : Stream.empty();
  }

  /** All expressions of the task, as if it had {@link TaskOption#EXPRESSIONS}. */
  public static List<Expression> expressions(TaskSpec task) {
    List<Expression> all = new ArrayList<>(in(task.texts(), task));
    beforeStart(task).forEach(all::add);
    all.addAll(Condition.references(task.get(TaskOption.REPEAT).until(), true));
    boundInSql(task).forEach(all::add);
    return all;
  }

  /** The expressions in the task's loop and {@code if}. */
  public static Stream<Expression> beforeStart(TaskSpec task) {
    return Stream.concat(
        Stream.of(task.fanOut().over())
            .filter(over -> !over.isEmpty())
            .flatMap(over -> Expression.parse(over).stream()),
        Condition.references(task.when().condition(), true).stream());
  }

  /** The expressions whose values the task's program or nested job gets. */
  public static Stream<Expression> inProgram(TaskSpec task) {
    return Stream.of(in(task.texts(), task).stream(), boundInSql(task), inSql(task).stream())
        .flatMap(each -> each);
  }

  /** Whether the task's texts or SQL refer to any value. */
  public static boolean anyInProgram(TaskSpec task) {
    return task.texts().stream().flatMap(References::braces).findAny().isPresent()
        || !task.get(TaskOption.SQL_REFERENCES).isEmpty()
        || task.action().code().stream().anyMatch(SQL_VARIABLE.asPredicate());
  }

  private static Stream<Expression> boundInSql(TaskSpec task) {
    return task.get(TaskOption.SQL_REFERENCES).keySet().stream()
        .flatMap(text -> Expression.parse(text).stream());
  }

  /** The expressions in the literal items of a loop that is expanded at run time. */
  public static List<Expression> inItems(TaskSpec task) {
    return in(task.fanOut().items(), task);
  }

  /** The parameters, run metadata and task outputs that a SQL program appears to read. */
  public static List<Expression> inSql(TaskSpec task) {
    return task.action() instanceof Action.Database database
        ? Stream.of(database.sql().setup(), database.sql().text())
            .flatMap(text -> IN_SQL.matcher(text).results())
            .flatMap(found -> Expression.parse(found.group(1)).stream())
            .filter(found -> !found.needsStrictReferences())
            .toList()
        : List.of();
  }

  /** Whether the task's {@code if} reads values that the task stores between runs. */
  public static boolean conditionReadsState(TaskSpec task) {
    return !task.get(TaskOption.STATE).isEmpty() && conditionReads(task, "state");
  }

  /** Whether the task is a loop whose {@code if} is evaluated for each item, as a filter. */
  public static boolean selectsItems(TaskSpec task) {
    return task.fanOut().isDue() && conditionReads(task, "each");
  }

  /** Whether the task's {@code if} reads a value under this root, such as {@code run}. */
  public static boolean conditionReads(TaskSpec task, String root) {
    return Condition.references(task.when().condition(), true).stream()
        .anyMatch(each -> each.root().equals(root));
  }

  private static List<Expression> in(List<String> texts, TaskSpec task) {
    return texts.stream()
        .flatMap(References::braces)
        .flatMap(each -> Expression.parse(each, task).stream())
        .toList();
  }
}
