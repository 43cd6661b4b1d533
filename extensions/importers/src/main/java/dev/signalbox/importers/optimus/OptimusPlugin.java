package dev.signalbox.importers.optimus;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * An Optimus plugin: what a task or hook runs, and its default config and assets.
 *
 * @param hookType pre, post or fail; empty if the plugin is not a hook
 * @param dependsOn hooks that run before this one, if the job has them
 * @param versions images and entry points by version; only in the newer file format
 */
record OptimusPlugin(
    String name,
    String hookType,
    List<String> dependsOn,
    String image,
    String shell,
    String script,
    Map<String, String> config,
    Map<String, String> assets,
    OptimusFields versions) {

  static boolean is(OptimusFields file) {
    return (!file.text("plugintype").isEmpty() || !file.map("plugin_versions").keys().isEmpty())
        && !file.text("name").isEmpty();
  }

  static OptimusPlugin of(OptimusFields file) {
    OptimusFields entry = file.map("entrypoint");
    return new OptimusPlugin(
        file.text("name"),
        file.text("hooktype"),
        file.list("dependson"),
        file.text("image"),
        entry.text("shell"),
        entry.text("script"),
        defaults(file, file.keys().contains("default_config") ? "default_config" : "defaultconfig"),
        defaults(file, "defaultassets"),
        file.map("plugin_versions"));
  }

  /** Resolves a plugin version. Missing fields come from the version "default". */
  OptimusPlugin inVersion(String version) {

    return new OptimusPlugin(
        name,
        hookType,
        dependsOn,
        field(version, each -> each.text("image")) + ":" + field(version, each -> each.text("tag")),
        field(version, each -> each.map("entrypoint").text("shell")),
        field(version, each -> each.map("entrypoint").text("script")),
        config,
        assets,
        versions);
  }

  private String field(String version, Function<OptimusFields, String> read) {
    String value = read.apply(versions.map(version));
    return value.isEmpty() ? read.apply(versions.map("default")) : value;
  }

  /** Reads default values, written either as a map or as a list of name and value pairs. */
  private static Map<String, String> defaults(OptimusFields file, String key) {
    Map<String, String> defaults = new LinkedHashMap<>(file.map(key).texts());
    for (OptimusFields item : file.items(key)) {
      defaults.put(item.text("name"), item.texts().getOrDefault("value", ""));
    }
    return defaults;
  }

  boolean runs() {
    return !image.isEmpty() && !script.isEmpty();
  }
}
