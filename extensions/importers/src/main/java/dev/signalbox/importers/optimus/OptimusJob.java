package dev.signalbox.importers.optimus;

import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.keys.TaskKeys;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlStyle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts one Optimus specification to a job file and its assets. */
final class OptimusJob {
  static final String ASSETS = "assets/";

  private final OptimusFields spec;
  private final OptimusProject project;
  private final String namespace;
  private final Map<String, byte[]> files = new TreeMap<>();

  /** The secrets that the assets reference. They can be passed only in the environment. */
  private final Set<String> secrets = new TreeSet<>();

  /** {@code namespace} is the Optimus namespace, or empty if unknown. */
  OptimusJob(OptimusFields spec, OptimusProject project, String namespace) {
    this.spec = spec;
    this.project = project;
    this.namespace = namespace;
  }

  /**
   * The files by path in the job's directory. If the job is invalid, it is empty: see the notes.
   */
  record Converted(Map<String, byte[]> files, List<String> notes, Optional<Good> job) {}

  Converted make(Map<String, byte[]> assets) {
    Map<String, byte[]> all = new TreeMap<>(assets);
    OptimusPlugin plugin = project.plugins().get(spec.map("task").text("name"));
    if (plugin != null) {
      plugin
          .assets()
          .forEach((name, text) -> all.putIfAbsent(name, text.getBytes(StandardCharsets.UTF_8)));
    }
    all.forEach(this::asset);
    String about = about();
    String document = YamlStyle.dump(document());
    List<String> notes = new ArrayList<>(spec.notes());
    Optional<Good> job = Optional.empty();
    JobFile.Defaults defaults = new JobFile.Defaults("", "/", AssetSource.of(files));
    switch (JobFile.parse(document.getBytes(StandardCharsets.UTF_8), defaults)) {
      case Good good -> job = Optional.of(good);
      case Bad bad ->
          bad.problems().forEach(each -> notes.add(each.code() + ": " + each.message()));
    }
    Map<String, byte[]> output = new TreeMap<>(files);
    output.put(
        JobFile.fileName(spec.text("name")),
        (comments(about, notes) + document).getBytes(StandardCharsets.UTF_8));
    return new Converted(output, notes, job);
  }

  private void asset(String name, byte[] content) {
    String text = new String(content, StandardCharsets.UTF_8);
    boolean isText = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), content);
    OptimusMacros macros = OptimusMacros.read(isText ? text : "", Map.of());
    if (macros.isTemplate()) {
      files.put(ASSETS + name + ".j2", macros.template().getBytes(StandardCharsets.UTF_8));
    } else {
      files.put(ASSETS + name, content);
    }
    List<String> unexpanded = new ArrayList<>(macros.unknown());
    if (!macros.secrets().isEmpty()) {
      secrets.addAll(macros.secrets());
      unexpanded.add(
          "secrets, which tasks receive as environment variables: "
              + String.join(", ", macros.secrets()));
    }
    if (!unexpanded.isEmpty()) {
      spec.note(ASSETS + name, "these macros are not expanded: " + String.join(", ", unexpanded));
    }
  }

  private Map<String, Object> document() {
    Map<String, Object> job = new LinkedHashMap<>();
    if (!namespace.isEmpty()) {
      job.put("namespace", namespace);
    }
    job.put("name", spec.text("name"));
    new OptimusSchedule(spec, project, job).write();
    Map<String, String> labels = spec.map("labels").texts();
    job.put("defaults", defaults(labels, job.containsKey("schedule")));
    Map<String, Map<String, Object>> tasks = new OptimusTasks(spec, project.plugins(), files).all();
    if (!files.isEmpty()) {
      job.put(
          JobKeys.ASSETS.name(),
          files.keySet().stream()
              .map(file -> file.substring(0, file.indexOf('/') + 1))
              .distinct()
              .toList());
    }
    job.put("tasks", tasks);
    withoutCounterpart();
    return job;
  }

  private Map<String, Object> defaults(Map<String, String> labels, boolean scheduled) {
    Map<String, String> all = new LinkedHashMap<>(labels);
    Map<String, String> env = new LinkedHashMap<>();
    env.put("JOB_NAME", spec.text("name"));
    env.put("JOB_DIR", "/data");
    if (!project.name().isEmpty()) {
      env.put("PROJECT", project.name());
      all.put("project", project.name());
    }
    if (!namespace.isEmpty()) {
      env.put("NAMESPACE", namespace);
      all.put("namespace", namespace);
    }
    all.put("job_name", spec.text("name"));
    env.put(
        "JOB_LABELS",
        all.entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(",")));
    if (scheduled) {
      env.put("SCHEDULED_AT", "${params.tick}");
      env.put("EXECUTION_TIME", "${params.tick}");
      env.put("DSTART", "${params.window_start}");
      env.put("DEND", "${params.window_end}");
    }
    Map<String, Object> defaults = new LinkedHashMap<>();
    defaults.put("env", env);
    if (!secrets.isEmpty()) {
      Map<String, String> named = new LinkedHashMap<>();
      secrets.forEach(secret -> named.put(secret, secret));
      defaults.put(TaskKeys.SECRETS.name(), named);
    }
    defaults.put("retries", retries());
    return defaults;
  }

  /** By default, Optimus retries three times, five minutes apart. */
  private Map<String, String> retries() {
    OptimusFields retry = spec.map("behavior").map("retry");
    String count = retry.integer("count");
    String delay = retry.duration("delay");
    Map<String, String> retries = new LinkedHashMap<>();
    retries.put("count", count.matches("0*") ? "3" : count);
    retries.put("delay", delay.matches("(0ms)?") ? "5m" : delay);
    if (retry.flag("exponential_backoff")) {
      retries.put("multiplier", "2");
    }
    return retries;
  }

  private void withoutCounterpart() {
    OptimusFields metadata = spec.map("metadata");
    OptimusFields airflow = metadata.map("airflow");
    airflow.explain(
        "pool", "create a queue for it (signalbox queue set), and select it with \"queue\"");
    airflow.explain("queue", "give workers a label, and select it with \"runs-on\"");
    OptimusFields request = metadata.map("resource").map("request");
    request.explain("memory", "is not reserved; a worker's slots limit its concurrent tasks");
    request.explain("cpu", "is not reserved; a worker's slots limit its concurrent tasks");
  }

  private String about() {
    String owner = spec.text("owner");
    return spec.text("description") + (owner.isEmpty() ? "" : "\nOwner: " + owner);
  }

  private static String comments(String about, List<String> notes) {
    List<String> lines = new ArrayList<>(about.strip().lines().toList());
    if (!notes.isEmpty()) {
      lines.add("To review:");
      notes.forEach(note -> lines.add("- " + note));
    }
    return lines.stream()
        .map(line -> "# " + Problems.printable(line) + "\n")
        .collect(Collectors.joining());
  }
}
