package dev.signalbox.spi.task;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.spi.Extensions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The main class that runs one attempt of an extension task. Its argument is the type's name. */
public final class TaskProgram {
  private static final String COUNT = "SIGNALBOX_SETTINGS";
  private static final String KEY = "SIGNALBOX_SETTING_KEY_";
  private static final String VALUE = "SIGNALBOX_SETTING_";

  private TaskProgram() {}

  /** Settings travel in the environment, because other users of the machine can read arguments. */
  public static Map<String, String> environment(Map<String, String> settings) {
    Map<String, String> environment = new TreeMap<>();
    int count = 0;
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      environment.put(KEY + count, setting.getKey());
      environment.put(VALUE + count, setting.getValue());
      count++;
    }
    environment.put(COUNT, Integer.toString(count));
    return environment;
  }

  public static void main(String[] arguments) throws InterruptedException {
    try {
      Map<String, String> settings = new TreeMap<>();
      for (int at = 0; at < Integer.parseInt(variable(COUNT)); at++) {
        settings.put(variable(KEY + at), variable(VALUE + at));
      }
      run(
          arguments[0],
          new TaskContext(
              settings,
              Path.of("").toAbsolutePath(),
              System.out,
              Path.of(variable("SIGNALBOX_VALUES"))));
    } catch (IOException e) {
      System.out.flush();
      System.err.println(ErrorCode.EXEC_EXTENSION_FAILED.message(String.valueOf(e.getMessage())));
      System.exit(1);
    }
    System.out.flush();
    System.exit(0);
  }

  private static String variable(String name) throws IOException {
    return Optional.ofNullable(System.getenv(name))
        .orElseThrow(
            () -> new IOException(name + " is not set; only a worker starts this program"));
  }

  public static void run(String name, TaskContext context)
      throws IOException, InterruptedException {
    TaskType type =
        Extensions.all(TaskType.class).stream()
            .filter(each -> each.declaration().name().equals(name))
            .findFirst()
            .orElseThrow(() -> new IOException("this worker lacks the task type " + name));
    Set<String> unknown = new TreeSet<>(context.settings().keySet());
    for (Setting setting : type.declaration().settings()) {
      Optional<String> problem = context.text(setting).flatMap(setting.problem());
      if (problem.isPresent()) {
        throw new IOException(
            "with its references replaced, \"" + setting.name() + "\" " + problem.get());
      }
      unknown.removeIf(key -> key.equals(setting.name()) || key.startsWith(setting.keyOf("")));
    }
    if (!unknown.isEmpty()) {
      throw new IOException("this worker is too old for the keys " + unknown + "; upgrade it");
    }
    type.run(context);
  }
}
