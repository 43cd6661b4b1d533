package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A Python or dbt task. It is stored as a command, so references, loops, policies and engines treat
 * it as one. The worker replaces that command with its runner.
 *
 * @param options the job file's keys, such as {@code requirements}
 * @param params the function's arguments, or dbt's variables
 */
public record PythonTask(String kind, Map<String, String> options, Map<String, Argument> params) {
  public static final String PYTHON = "python";
  public static final String DBT = "dbt";

  /** A string, or the JSON of any other value. Either may have references. */
  public record Argument(String text, boolean json) {}

  public PythonTask {
    options = Collections.unmodifiableMap(new TreeMap<>(options));
    params = Collections.unmodifiableMap(new TreeMap<>(params));
  }

  public static Optional<PythonTask> of(TaskSpec task) {
    if (!task.get(TaskOption.PYTHON)
        || !(task.action() instanceof Action.Command(List<String> argv))) {
      return Optional.empty();
    }
    Map<String, String> options = new TreeMap<>();
    Map<String, Argument> params = new TreeMap<>();
    for (String argument : argv.subList(1, argv.size())) {
      String[] parts = argument.split("=", 2);
      String text = parts[parts.length - 1];
      if (argument.startsWith("--")) {
        options.put(parts[0].substring(2), text);
      } else {
        params.put(parts[0].replace(":", ""), new Argument(text, parts[0].endsWith(":")));
      }
    }
    // A loop's own task keeps the option, but not the command.
    return Optional.of(new PythonTask(argv.getFirst(), options, params))
        .filter(found -> found.isDbt() || found.kind.equals(PYTHON));
  }

  public boolean isDbt() {
    return kind.equals(DBT);
  }

  /** {@code KIND --OPTION=TEXT NAME=TEXT NAME:=JSON}. */
  public Action toCommand() {
    List<String> argv = new ArrayList<>(List.of(kind));
    options.forEach((name, text) -> argv.add("--" + name + "=" + text));
    params.forEach((name, value) -> argv.add(name + (value.json ? ":=" : "=") + value.text));
    return new Action.Command(argv);
  }
}
