package dev.signalbox.worker.python;

import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** The script that runs a Python or dbt task: the runner's modules, and the task as literals. */
public final class RunnerScript {
  private static final String PACKAGE = "signalbox_runner";
  private static final List<String> MODULES =
      List.of("__init__", "call", "environment", "install", "dbt_nodes", "dbt_profile", "dbt_task");

  /**
   * A command for the shell, and for Python the start of a docstring. The first interpreter only
   * finds the environment, so it skips the machine's site packages, whose hooks can take longer
   * than the task.
   */
  private static final String SHELL_START = "#!/bin/sh\n\"\"\"exec\" python3 -S \"$0\"\n";

  /** Read when the first Python task starts. */
  private static final class Head {
    static final String TEXT =
        SHELL_START
            + source("bootstrap").substring(3)
            + "\nstart("
            + dictionary(
                MODULES,
                module -> (PACKAGE + "." + module).replace(".__init__", ""),
                module -> JsonArray.quoted(source(module)));
  }

  private RunnerScript() {}

  /** Returns any other kind of task as it is. Its references must be resolved. */
  public static TaskSpec replace(TaskSpec resolved, Resolver resolver, Run run, int index)
      throws ExpressionException {
    if (!(resolved.action() instanceof Action.PythonProgram task)) {
      return resolved;
    }
    Map<String, String> json = new TreeMap<>();
    TaskSpec spec = run.taskSpec(index);
    for (var written : ((Action.PythonProgram) spec.action()).params().entrySet()) {
      json.put(written.getKey(), json(written.getValue(), resolver, spec));
    }
    // JSON's strings, and its arrays and objects of them, are valid Python.
    String arguments =
        String.join(
            ",",
            JsonArray.quoted(task.kind()),
            dictionary(
                task.options().entrySet(),
                Map.Entry::getKey,
                option -> JsonArray.quoted(option.getValue())),
            dictionary(
                task.params().entrySet(),
                Map.Entry::getKey,
                param ->
                    JsonArray.of(
                        List.of(param.getValue().text(), json.getOrDefault(param.getKey(), "")))),
            JsonArray.of(ChildTasks.done(run, index)));
    return resolved.withAction(new Action.Script(Head.TEXT + ",[" + arguments + "])\n"));
  }

  /** An argument that is one reference has the type of that value. */
  private static String json(Action.Argument written, Resolver resolver, TaskSpec task)
      throws ExpressionException {
    String text = resolver.text(written.text());
    Matcher reference = Expression.BRACES.matcher(written.text());
    TypedValue value =
        (reference.matches() ? resolver.value(reference.group(1)) : Optional.<TypedValue>empty())
            .orElse(TypedValue.untyped(text));
    if (written.json() && value.type() != ValueType.NUMBER) {
      return text.isEmpty() ? "null" : new TypedValue(text, ValueType.JSON).json();
    }
    if (task.get(TaskOption.TYPED_ITEMS)
        && !task.get(TaskOption.TEXT_ITEM)
        && written.text().equals(task.env().get(FanOut.VARIABLE))) {
      value = value.structured();
    }
    return value.type() == ValueType.UNKNOWN || value.type().isText()
        ? JsonArray.quoted(text)
        : value.exactJson();
  }

  private static <T> String dictionary(
      Collection<T> entries, Function<T, String> key, Function<T, String> literal) {
    return entries.stream()
        .map(entry -> JsonArray.quoted(key.apply(entry)) + ":" + literal.apply(entry))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String source(String module) {
    try (InputStream in =
        RunnerScript.class.getResourceAsStream("/" + PACKAGE + "/" + module + ".py")) {
      return new String(Objects.requireNonNull(in, module).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
