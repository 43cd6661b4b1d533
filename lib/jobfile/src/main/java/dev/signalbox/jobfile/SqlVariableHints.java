package dev.signalbox.jobfile;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Warns about SQL {@code getvariable} calls that succeed but give a surprising result. */
final class SqlVariableHints {
  private static final String READ = "(?i:getvariable)\\s*\\(\\s*'([\\w.-]+)'\\s*\\)";
  private static final Pattern VARIABLE = Pattern.compile(READ);

  /** Matches order comparisons of two variables without a cast. */
  private static final List<Pattern> ORDERINGS =
      List.of(
          Pattern.compile(READ + "\\s*[<>]=?\\s*" + READ + "(?!\\s*::)"),
          Pattern.compile(
              "(?i:greatest|least)\\s*\\(\\s*" + READ + "\\s*,\\s*" + READ + "\\s*[,)]"));

  private static final Set<Parameter.Type> NOT_ORDERED_AS_TEXT =
      Set.of(
          Parameter.Type.INTEGER,
          Parameter.Type.NUMBER,
          Parameter.Type.DATETIME,
          Parameter.Type.DURATION);

  private SqlVariableHints() {}

  static Stream<String> of(JobSpec job, TaskSpec task) {
    if (!(task.action() instanceof Action.Database)) {
      return Stream.empty();
    }
    String code = String.join("\n", task.action().code());
    return Stream.concat(
        ORDERINGS.stream()
            .flatMap(pattern -> pattern.matcher(code).results())
            .flatMap(found -> orderedAsText(job, found.group(1), found.group(2))),
        VARIABLE.matcher(code).results().flatMap(found -> missingItem(job, task, found.group(1))));
  }

  private static Stream<String> orderedAsText(JobSpec job, String first, String second) {
    List<String> names = List.of(ValueNames.key(first), ValueNames.key(second));
    return job.parameters().stream()
        .filter(each -> names.contains(each.name()) && NOT_ORDERED_AS_TEXT.contains(each.type()))
        .limit(1)
        .map(
            _ ->
                "%s and %s are compared as text, as SQL variables are; cast both, as in getvariable('%1$s')::DOUBLE"
                    .formatted(first, second));
  }

  private static Stream<String> missingItem(JobSpec job, TaskSpec task, String name) {
    if (name.startsWith("each.")) {
      return Stream.of(
          "getvariable('%s') is NULL, because SQL variables have no fields; use getvariable('each').%s"
              .formatted(name, name.substring("each.".length())));
    }
    boolean known =
        !task.fanOut().isNone()
            || task.env().containsKey(FanOut.VARIABLE)
            || job.params().containsKey(name)
            || job.parameters().stream().anyMatch(each -> each.name().equals(name));
    return name.equals("each") && !known
        ? Stream.of("getvariable('each') is NULL, because the task has no \"for-each\"")
        : Stream.empty();
  }
}
