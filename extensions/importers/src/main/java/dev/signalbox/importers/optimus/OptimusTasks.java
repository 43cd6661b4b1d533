package dev.signalbox.importers.optimus;

import dev.signalbox.core.job.Bounds;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Builds an Optimus job's tasks: waits, pre-hooks, the main task, post- and failure hooks. */
final class OptimusTasks {
  private final OptimusFields spec;
  private final Map<String, OptimusPlugin> plugins;
  private final Map<String, byte[]> files;
  private final Map<String, Map<String, Object>> tasks = new LinkedHashMap<>();

  /** The dependencies of each task. Ordering the hooks adds to these lists. */
  private final Map<String, List<String>> needs = new TreeMap<>();

  /** {@code files} holds the job's assets, and receives any generated templates. */
  OptimusTasks(OptimusFields spec, Map<String, OptimusPlugin> plugins, Map<String, byte[]> files) {
    this.spec = spec;
    this.plugins = plugins;
    this.files = files;
  }

  Map<String, Map<String, Object>> all() {
    List<String> waits = waits();
    List<String> before = hooks("pre", waits);
    String main = add(spec.map("task"), before.isEmpty() ? waits : before, "task");
    hooks("post", List.of(main));
    hooks("fail", List.copyOf(tasks.keySet()));
    tasks.values().forEach(task -> task.remove("needs", List.of()));
    return tasks;
  }

  // Adds a wait task for each HTTP dependency.

  private List<String> waits() {
    for (OptimusFields dependency : spec.items("dependencies")) {
      OptimusFields http = dependency.map("http");
      String url = http.text("url");
      if (!url.isEmpty()) {
        String params =
            http.map("params").texts().entrySet().stream()
                .map(each -> encoded(each.getKey()) + "=" + encoded(each.getValue()))
                .collect(Collectors.joining("&"));
        String whole = url + (params.isEmpty() ? "" : (url.contains("?") ? "&" : "?") + params);
        Map<String, Object> task = new LinkedHashMap<>();
        task.put("wait-for", Map.of("url", whole));
        tasks.put(unusedName(http.text("name")), task);
      }
    }
    return List.copyOf(tasks.keySet());
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  /** Returns a valid, unused task name. */
  private String unusedName(String wanted) {
    String plain = wanted.replaceAll("[^A-Za-z0-9_.-]", "-");
    String stem = Bounds.isName(plain) ? plain : "task";
    String name = stem;
    for (int n = 2; tasks.containsKey(name); n++) {
      name = stem + "-" + n;
    }
    return name;
  }

  private List<String> hooks(String type, List<String> needs) {
    Map<String, String> added = new LinkedHashMap<>();
    for (OptimusFields hook : spec.items("hooks")) {
      if (type(hook).equals(type)) {
        added.put(hook.text("name"), add(hook, needs, type));
      }
    }
    added.forEach((hook, task) -> order(hook, task, added));
    return List.copyOf(added.values());
  }

  private String type(OptimusFields hook) {
    String declared = hook.text("type");
    String known =
        Optional.ofNullable(plugins.get(hook.text("name"))).map(OptimusPlugin::hookType).orElse("");
    String type = (declared.isEmpty() ? known : declared).toLowerCase(Locale.ROOT);
    return type.equals("pre") || type.equals("fail") ? type : "post";
  }

  /** Adds the dependencies that a hook's plugin declares. Other hooks run in parallel. */
  private void order(String hook, String task, Map<String, String> others) {
    OptimusPlugin plugin = plugins.get(hook);
    if (plugin != null) {
      List<String> first = plugin.dependsOn().stream().filter(others::containsKey).toList();
      first.forEach(other -> needs.getOrDefault(task, new ArrayList<>()).add(others.get(other)));
    }
  }

  private String add(OptimusFields step, List<String> after, String type) {
    String plugin = step.text("name");
    String name = unusedName(plugin);
    Map<String, Object> task = new LinkedHashMap<>();
    needs.put(name, new ArrayList<>(after));
    task.put("needs", needs.get(name));
    if (type.equals("fail")) {
      task.put("when", "any-failed");
    }
    OptimusPlugin runs = plugins.get(plugin);
    if (runs != null && !runs.versions().keys().isEmpty()) {
      runs = runs.inVersion(step.text("version"));
    }
    OptimusConfig config = new OptimusConfig(step.map("config"), name, files);
    if (runs != null) {
      config.defaults(runs.config());
    }
    config.write(type.equals("task") ? Map.of() : spec.map("task").map("config").texts());
    if (runs != null && runs.runs()) {
      task.put("container", container(runs.image()));
      task.put("script", shell(runs.shell()) + files(config) + runs.script() + "\n");
    } else {
      step.note(
          "name",
          "the definition of the plugin "
              + plugin
              + " is missing or incomplete: pass its file with --plugins, or set a container and a"
              + " script");
      String rejection = "echo 'set a container and a script for this task' >&2; exit 1\n";
      task.put("script", rejection + files(config));
    }
    Map<String, String> env = new LinkedHashMap<>();
    env.put("INSTANCE_TYPE", type.equals("task") ? type : "hook");
    env.put("INSTANCE_NAME", plugin);
    env.putAll(config.env());
    task.put("env", env);
    if (!config.secrets().isEmpty()) {
      task.put("secrets", config.secrets());
    }
    tasks.put(name, task);
    return name;
  }

  private static String shell(String program) {
    if (program.isEmpty() || program.equals("/bin/sh")) {
      return "";
    }
    return "#!" + (program.startsWith("/") ? "" : "/usr/bin/env ") + program + "\n";
  }

  /** Script lines that put writable copies of the assets where Optimus containers expect them. */
  private String files(OptimusConfig config) {
    String in = "\"$JOB_DIR/in\"";
    boolean any = files.keySet().stream().anyMatch(file -> file.startsWith(OptimusJob.ASSETS));
    return "mkdir -p "
        + in
        + " || exit 1\n"
        + (any ? "cp -R \"$SIGNALBOX_ASSETS/assets/.\" " + in + " || exit 1\n" : "")
        + (any ? "chmod -R u+w " + in + "\n" : "")
        + config.exports()
        + "sh -c 'export -p' >\"$JOB_DIR/in/.env\"\n";
  }

  private Object container(String image) {
    OptimusFields resource = spec.map("metadata").map("resource");
    OptimusFields limit = resource.map("limit");
    Map<String, Object> container = new LinkedHashMap<>();
    container.put("image", image);
    String memory = limit.text("memory");
    if (memory.matches("\\d+([KMGT]i|[kMGT])?")) {
      boolean plain = memory.matches("\\d+");
      container.put("memory", memory.replace('k', 'K') + (plain ? "" : "B"));
    } else if (!memory.isEmpty()) {
      limit.note("memory", "set it as the \"memory\" of the containers, such as 512MiB");
    }
    String cpu = limit.text("cpu");
    if (cpu.matches("\\d{1,6}m")) {
      double cpus = Integer.parseInt(cpu.substring(0, cpu.length() - 1)) / 1_000.0;
      container.put("cpus", Double.toString(cpus).replaceFirst("\\.0$", ""));
    } else if (!cpu.isEmpty()) {
      container.put("cpus", cpu);
    }
    return container.size() == 1 ? image : container;
  }
}
