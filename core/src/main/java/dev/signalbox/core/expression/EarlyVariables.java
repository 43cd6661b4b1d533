package dev.signalbox.core.expression;

import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.Values;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Substitutes {@code ${vars.NAME}} references in data sources, container images and parameter
 * defaults. These are replaced as soon as a run begins, earlier than other references, because they
 * decide where its tasks run.
 */
public final class EarlyVariables {
  private static final Pattern REFERENCE =
      Pattern.compile("\\$\\{(vars\\." + ValueNames.WORD + ")}");

  private EarlyVariables() {}

  public static boolean areIn(String text) {
    return text.contains("${") && REFERENCE.matcher(text).find();
  }

  /** The names of the variables in a text, without the namespace. */
  public static Stream<String> names(String text) {
    return REFERENCE
        .matcher(text)
        .results()
        .map(found -> ValueNames.nameOfVariable(found.group(1)));
  }

  /** The names of the variables that a run with these effective parameters needs. */
  public static Set<String> names(JobSpec job, Map<String, String> params) {
    Set<String> names = new TreeSet<>();
    defaults(job, params).values().forEach(text -> names(text).forEach(names::add));
    for (TaskSpec task : job.tasks()) {
      if (task.parent().isEmpty() && areUsedBy(task)) {
        names(Datasource.of(task) + " " + Datasource.target(task) + " " + task.container().image())
            .forEach(names::add);
      }
    }
    return names;
  }

  public static boolean areUsedBy(TaskSpec task) {
    return areIn(Datasource.of(task))
        || areIn(Datasource.target(task))
        || areIn(task.container().image());
  }

  /**
   * The parameter defaults that contain variables and are in effect. A value equal to the default
   * counts too, because web forms send unchanged defaults.
   */
  public static Map<String, String> defaults(JobSpec job, Map<String, String> params) {
    Map<String, String> found = new TreeMap<>();
    job.params()
        .forEach(
            (name, text) -> {
              if (areIn(text) && text.equals(params.get(name))) {
                found.put(name, text);
              }
            });
    return found;
  }

  /** Replaces each variable with a dummy value, for validation before the values are known. */
  public static String sample(String text) {
    return REFERENCE.matcher(text).replaceAll("x");
  }

  /** Whether the text can name an image once its variables are replaced. */
  public static boolean mayBeImage(String text) {
    return Container.isImage(sample(text.replaceFirst("@(sha256:)?(?=\\$\\{)", ":")));
  }

  /** Substitutes a run's variables, unless one is missing or the result is too long. */
  public static String replace(String text, Map<String, String> params) {
    try {
      return Resolver.ofVariables(Values.of(params)).text(text);
    } catch (ExpressionException e) {
      return text;
    }
  }

  /** Substitutes the current variables of a namespace, which are looked up by full name. */
  public static String replace(
      String text, String namespace, Function<String, Optional<String>> variables) {
    Map<String, String> found = new TreeMap<>();
    names(text)
        .forEach(
            name ->
                variables
                    .apply(FullName.in(namespace, name))
                    .ifPresent(value -> found.put(ValueNames.variable(name), value)));
    return replace(text, found);
  }

  /** The task with a run's variables in its data source and image. */
  public static TaskSpec replace(TaskSpec task, Map<String, String> params) {
    return areUsedBy(task)
        ? Datasource.map(task, source -> replace(source, params))
            .withContainer(task.container().withImage(replace(task.container().image(), params)))
        : task;
  }

  /** Whether the value is a default with variables, and so cannot be validated yet. */
  static boolean isDefault(JobSpec job, String name, String value) {
    return areIn(value) && value.equals(job.params().get(name));
  }
}
