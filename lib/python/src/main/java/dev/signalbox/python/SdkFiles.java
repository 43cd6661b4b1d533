package dev.signalbox.python;

import java.util.List;
import java.util.stream.Stream;

/** The files of the Python package {@code signalbox} that are bundled with the program. */
public final class SdkFiles {
  /** The modules that pass values between tasks. The runner has its own copy of them. */
  static final List<String> RUNTIME =
      List.of(
          "_exchange",
          "_expressions",
          "_outputs",
          "_release05",
          "_sharing",
          "_sql_outputs",
          "_typed",
          "_typed_tables",
          "_variables");

  private static final List<String> COMPILER =
      List.of(
          "_arguments",
          "_branches",
          "_calls",
          "_conditions",
          "_directories",
          "_gates",
          "_graph",
          "_hazards",
          "_local",
          "_loops",
          "_maps",
          "_misuse",
          "_notation",
          "_parameters",
          "_references",
          "_resolver",
          "_rewrite",
          "_sources",
          "_syntax",
          "_work");

  /** The files that a task needs. */
  static final List<String> OF_TASKS =
      List.of(
          "__init__.py",
          "_digest.py",
          "_effects.py",
          "_flow.py",
          "_futures.py",
          "_journal.py",
          "_recorded.py",
          "_runtime/__init__.py",
          "_runtime/_variables.py",
          "_step.py",
          "_step_caches.py",
          "_step_call.py",
          "_step_log.py",
          "checkpoint.py",
          "task.py");

  /** The files that need only Python's standard library, as paths in the package. */
  public static final List<String> ALL =
      Stream.of(
              OF_TASKS.stream(),
              Stream.of("_compile.py", "_flow.pyi", "_keys.py", "py.typed"),
              subpackage("_compiler", COMPILER),
              subpackage("_runtime", RUNTIME))
          .flatMap(files -> files)
          .distinct()
          .toList();

  private SdkFiles() {}

  private static Stream<String> subpackage(String name, List<String> modules) {
    return Stream.concat(Stream.of("__init__"), modules.stream())
        .map(module -> name + "/" + module + ".py");
  }
}
