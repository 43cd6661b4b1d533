package dev.signalbox.worker.session;

import dev.signalbox.core.expression.EmptyName;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.TaskType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds paths and URLs that the values of an attempt have made wider than its job means. */
final class PathChecks {
  private static final List<TaskType.Declaration> TYPES = TaskType.installed();

  /** A parameter whose whole value is a reference without a default. */
  private static final Pattern PARAMETER =
      Pattern.compile("([^&=]+)=\\$\\{((?:(?!:-)[^}])+)}(?=&|$)");

  private PathChecks() {}

  /**
   * Fails for a null that would remove files or data. A job may mean any other empty value, as "no
   * filter", so that gives a warning.
   */
  static Optional<String> warning(TaskSpec task, Resolver resolver) throws ExpressionException {
    Optional<String> warning = destroys(task) ? emptyFilter(task, resolver) : sharedFile(task);
    for (String path : paths(task)) {
      boolean isTarget =
          task.action() instanceof Action.Extension own && path.equals(own.settings().get("to"));
      for (EmptyName name : EmptyName.in(path, resolver)) {
        if (destroys(task) && name.isNull() && !isTarget) {
          throw new ExpressionException(name.message());
        }
        warning = Optional.of(WarningCode.PATH_EMPTY_VALUE.prefix() + name.message() + ".");
      }
      // A target directory always ends with a slash.
      if (hasEmptyItem(task)
          && path.matches(isTarget ? "(?s).*//.*" : "(?s).*([/:]\\*.*|//.*|[/:])")) {
        String text =
            "the loop's item is null or empty, so " + path + " may select more than it names";
        warning = Optional.of(WarningCode.PATH_EMPTY_VALUE.prefix() + text + ".");
      }
    }
    return warning;
  }

  /** Many APIs ignore an empty parameter. A read may mean that, as with a first day's cursor. */
  private static Optional<String> emptyFilter(TaskSpec task, Resolver resolver)
      throws ExpressionException {
    Matcher parameter = PARAMETER.matcher(String.join("&", queries(task)));
    while (parameter.find()) {
      if (resolver.value(parameter.group(2)).filter(TypedValue::isNullOrEmpty).isPresent()) {
        return Optional.of(
            WarningCode.PATH_EMPTY_VALUE.prefix()
                + "the query parameter %s is empty, so the request may change more than it names; skip the task with \"if\", or write ${%s:-} to allow that."
                    .formatted(parameter.group(1), parameter.group(2)));
      }
    }
    return Optional.empty();
  }

  private static List<String> queries(TaskSpec task) {
    List<String> queries = new ArrayList<>();
    if (task.action() instanceof Action.Extension own) {
      urls(own).forEach(url -> queries.add(url.replaceFirst("^[^?]*\\??", "")));
      own.settings()
          .forEach(
              (key, value) -> {
                if (key.startsWith("query.")) {
                  queries.add(key.substring("query.".length()) + "=" + value);
                }
              });
    }
    return queries;
  }

  private static List<String> urls(Action.Extension task) {
    return TYPES.stream()
        .filter(type -> type.name().equals(task.kind()))
        .flatMap(type -> type.settings().stream())
        .filter(setting -> setting.form() == Setting.Form.URL)
        .map(
            url ->
                task.settings().getOrDefault(url.name(), "")
                    + String.join("", url.itemsIn(task.settings())))
        .toList();
  }

  private static Optional<String> sharedFile(TaskSpec task) {
    String item = task.env().get(FanOut.VARIABLE);
    return Location.textsOf(task).stream()
        .skip(1)
        .filter(_ -> item != null && task.get(TaskOption.UPLOADS))
        .filter(_ -> !task.get(TaskOption.COPY_OPTIONS).keys().has(FileKeys.Name.IF_EXISTS))
        .filter(
            file ->
                !file.matches("(?s).*\\$\\{(each|self|state).*")
                    && !file.contains(String.valueOf(item)))
        .findFirst()
        .map(
            file ->
                WarningCode.FILE_REPLACED.prefix()
                    + "each item of the loop writes "
                    + file
                    + "; add ${each} to its name, or set \"if-exists\".");
  }

  /** The task's locations, and the paths of its URLs. */
  private static List<String> paths(TaskSpec task) {
    List<String> paths = new ArrayList<>(Location.textsOf(task));
    if (task.action() instanceof Action.Extension own) {
      paths.removeAll(Location.connectionsOf(own));
      urls(own).forEach(url -> paths.add(url.replaceFirst("^https?://", "").split("\\?", 2)[0]));
    }
    return paths;
  }

  /** An item is already inserted into the task's texts, so it cannot be found as a reference. */
  private static boolean hasEmptyItem(TaskSpec task) {
    return task.fanOut().isOfItem() && "".equals(task.env().get(FanOut.VARIABLE));
  }

  private static boolean destroys(TaskSpec task) {
    return task.action() instanceof Action.Extension own
        && (own.removesFiles()
            || own.settings().getOrDefault("method", "").matches("(?i)DELETE|PUT|PATCH"));
  }
}
