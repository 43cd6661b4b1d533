package dev.signalbox.importers.optimus;

import dev.signalbox.core.job.Bounds;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts the config of an Optimus task or hook to environment variables. Values that need a
 * template go into a file that the task's script reads.
 */
final class OptimusConfig {
  private final OptimusFields fields;
  private final String task;
  private final Map<String, byte[]> files;
  private final Map<String, String> config = new TreeMap<>();
  private final Map<String, String> env = new LinkedHashMap<>();
  private final Map<String, String> secrets = new LinkedHashMap<>();
  private final StringBuilder exports = new StringBuilder();

  OptimusConfig(OptimusFields fields, String task, Map<String, byte[]> files) {
    this.fields = fields;
    this.task = task;
    this.files = files;
    config.putAll(fields.texts());
  }

  void defaults(Map<String, String> values) {
    values.forEach(config::putIfAbsent);
  }

  /** Computes the environment. For a hook, {@code ofTask} is the main task's config. */
  void write(Map<String, String> ofTask) {
    config.forEach((key, value) -> write(key, OptimusMacros.read(value, ofTask)));
  }

  private void write(String key, OptimusMacros value) {
    if (!Bounds.isVariable(key)) {
      fields.note(key, "is not a valid environment variable name");
      return;
    }
    if (!value.unknown().isEmpty()) {
      fields.note(key, String.join(", ", value.unknown()) + " has no equivalent; set a value");
    }
    if (value.isSecret()) {
      secrets.put(key, value.secrets().iterator().next());
    } else if (value.isReferences()) {
      env.put(key, value.references());
    } else {
      if (!value.secrets().isEmpty()) {
        fields.note(key, "a value cannot combine a secret and a filter; move it into the script");
      }
      String file = "config/" + task + "/" + key;
      files.put(file + ".j2", value.template().getBytes(StandardCharsets.UTF_8));
      exports
          .append("export ")
          .append(key)
          .append("=\"$(cat \"$SIGNALBOX_ASSETS/")
          .append(file)
          .append("\")\"\n");
    }
  }

  Map<String, String> env() {
    return env;
  }

  /** Maps environment variables to secret names. */
  Map<String, String> secrets() {
    return secrets;
  }

  /** The script lines that export the templated values. */
  String exports() {
    return exports.toString();
  }
}
