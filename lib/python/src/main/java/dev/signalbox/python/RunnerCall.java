package dev.signalbox.python;

import dev.signalbox.core.text.JsonArray;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An invocation of the runner, the bundled Python program that executes tasks and compiles Python
 * jobs.
 *
 * @param params for each argument's name, its value as text and as JSON; a {@code for-each} item
 *     also has its exact JSON
 * @param items a command's arguments, a script, or other input specific to the kind
 */
public record RunnerCall(
    Kind kind, Map<String, String> options, Map<String, List<String>> params, List<String> items) {
  private static final String PACKAGE = "signalbox_runner";
  private static final List<String> COMMON =
      List.of("__init__", "environment", "install", "indexes", "project", "process", "uv_cache");

  /**
   * The header that lets /bin/sh restart the script in Python: the shell runs the second line,
   * while Python reads it as the start of a docstring. That interpreter only locates the task's
   * Python environment, so -S skips site packages, whose hooks can take longer than the task.
   */
  private static final String SHELL_START = "#!/bin/sh\n\"\"\"exec\" python3 -S \"$0\"\n";

  /** The script prefix for each kind, loaded on first use. */
  private static final Map<Kind, String> HEADS = new ConcurrentHashMap<>();

  /** Each kind embeds only the modules that it needs, because every attempt copies them. */
  public enum Kind {
    PYTHON("call imports interpreter warm"),
    DBT(
        "call dbt_batches dbt_log dbt_nodes dbt_profile dbt_tables dbt_task dbt_warehouses dbt_warnings"),
    COMMAND(""),
    SCRIPT(""),
    COMPILE("call tools"),
    CHECK("call tools");

    private final String modules;

    Kind(String modules) {
      this.modules = modules;
    }
  }

  public RunnerCall {
    options = Collections.unmodifiableMap(new TreeMap<>(options));
    params = Collections.unmodifiableMap(new TreeMap<>(params));
    items = List.copyOf(items);
  }

  public RunnerCall with(String option, String value) {
    Map<String, String> all = new TreeMap<>(options);
    all.put(option, value);
    return new RunnerCall(kind, all, params, items);
  }

  /** A script that is valid for both {@code /bin/sh} and Python. */
  public String script() {
    // JSON with only strings, arrays and objects is also valid Python.
    return HEADS.computeIfAbsent(kind, RunnerCall::head)
        + String.join(
            ",",
            JsonArray.quoted(kind.name().toLowerCase(Locale.ROOT)),
            dictionary(options, JsonArray::quoted),
            dictionary(params, JsonArray::of),
            JsonArray.of(items))
        + "])\n";
  }

  /**
   * Returns the script as an {@code exec} call to append to a Python file. The {@code #:} comment
   * lines stay outside that call, because the runner reads its embedded modules from the file's
   * comments.
   */
  public String statements() {
    Map<Boolean, String> parts =
        script()
            .lines()
            .collect(
                Collectors.partitioningBy(
                    line -> line.startsWith("#:"), Collectors.joining("\n", "", "\n")));
    return "exec(" + JsonArray.quoted(parts.getOrDefault(false, "")) + ")\n" + parts.get(true);
  }

  private static String head(Kind kind) {
    Map<String, String> modules = new TreeMap<>();
    Stream.concat(COMMON.stream(), Pattern.compile(" ").splitAsStream(kind.modules))
        .filter(name -> !name.isEmpty())
        .forEach(
            name ->
                modules.put(
                    (PACKAGE + "." + name).replace(".__init__", ""),
                    resource(PACKAGE + "/" + name + ".py")));
    if (!kind.modules.isEmpty()) {
      SdkFiles.RUNTIME.forEach(
          name -> modules.put(PACKAGE + "." + name, sdkFile("_runtime/" + name + ".py")));
    }
    Map<String, String> sdk = new TreeMap<>();
    (kind == Kind.COMPILE ? SdkFiles.ALL : kind == Kind.DBT ? List.<String>of() : SdkFiles.OF_TASKS)
        .forEach(name -> sdk.put(name, sdkFile(name)));
    return SHELL_START
        + resource(PACKAGE + "/bootstrap.py").substring(3)
        + comments("module", modules)
        + comments("sdk", sdk)
        + "\nstart([";
  }

  /** Embeds files for bootstrap.py. Python skips comments much faster than it compiles strings. */
  private static String comments(String group, Map<String, String> files) {
    return files.entrySet().stream()
        .map(
            each ->
                "\n#:"
                    + group
                    + " "
                    + each.getKey()
                    + " "
                    + each.getValue().replace("\r", "").replace('\n', '\f'))
        .collect(Collectors.joining());
  }

  private static <T> String dictionary(Map<String, T> entries, Function<T, String> literal) {
    return entries.entrySet().stream()
        .map(entry -> JsonArray.quoted(entry.getKey()) + ":" + literal.apply(entry.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }

  public static String sdkFile(String name) {
    return resource("signalbox/" + name);
  }

  private static String resource(String path) {
    try (InputStream in = RunnerCall.class.getResourceAsStream("/python/" + path)) {
      return new String(Objects.requireNonNull(in, path).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
