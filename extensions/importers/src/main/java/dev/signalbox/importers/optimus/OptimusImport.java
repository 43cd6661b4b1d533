package dev.signalbox.importers.optimus;

import dev.signalbox.core.expression.SecretReferences;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.validation.Variables;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problem;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.TextEncoding;
import dev.signalbox.jobfile.yaml.YamlDocument;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts an Optimus project to job files. */
public final class OptimusImport {
  private static final String SPEC = "job.yaml";
  private static final String PARENT = "this.yaml";
  private static final String CONFIG = "optimus.yaml";

  /** A converted job. Its full name is also its directory, which {@code files} are relative to. */
  public record ImportedJob(String name, Map<String, byte[]> files, List<String> notes) {
    public String file() {
      return JobFile.fileName(FullName.name(name));
    }
  }

  /** {@code setUp} has the prerequisites for applying the jobs, as commands where possible. */
  public record Imported(List<ImportedJob> jobs, List<String> problems, Set<String> setUp) {}

  private final SortedMap<String, byte[]> files;
  private final Map<String, OptimusFields> specs = new TreeMap<>();
  private final Map<String, OptimusPlugin> plugins = new TreeMap<>();
  private final Set<String> problems = new LinkedHashSet<>();
  private final Set<String> setUp = new TreeSet<>();
  private final Set<String> withMoreDocuments = new TreeSet<>();
  private OptimusFields config =
      OptimusFields.of(new YamlNode.Mapping(Problem.Place.START, List.of()));

  private OptimusImport(SortedMap<String, byte[]> files) {
    this.files = files;
  }

  /**
   * Imports a project from its files by path, and plugin files from outside it. The schedules move
   * from Optimus to Signalbox at {@code startMs}.
   */
  public static Imported read(
      SortedMap<String, byte[]> files, Map<String, byte[]> plugins, long startMs) {
    OptimusImport project = new OptimusImport(files);
    plugins.forEach(project::plugin);
    // If optimus.yaml is unreadable, import nothing: all jobs would get the wrong namespace.
    if (project.readConfig()) {
      files.forEach(project::file);
    }
    return project.jobs(startMs);
  }

  private boolean readConfig() {
    Optional<YamlNode> found = yaml(CONFIG);
    found.map(OptimusFields::of).ifPresent(fields -> config = fields);
    return found.isPresent() || !files.containsKey(CONFIG);
  }

  private void file(String path, byte[] content) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    if (name.equals(SPEC)) {
      spec(path);
    } else if (!name.equals(PARENT) && !path.equals(CONFIG)) {
      plugin(path, content);
    }
  }

  private void plugin(String path, byte[] content) {
    if (!path.matches(".*\\.ya?ml")) {
      return;
    }
    String text = new String(TextEncoding.toUtf8(content), StandardCharsets.UTF_8);
    if (text.contains("plugintype") || text.contains("plugin_versions")) {
      yaml(path, content)
          .map(OptimusFields::of)
          .filter(OptimusPlugin::is)
          .map(OptimusPlugin::of)
          .ifPresent(plugin -> plugins.put(plugin.name(), plugin));
    }
  }

  private Optional<YamlNode> yaml(String path) {
    byte[] content = files.get(path);
    return content == null ? Optional.empty() : yaml(path, content);
  }

  /** Like Optimus, this reads only the first document and rejects duplicate keys. */
  private Optional<YamlNode> yaml(String path, byte[] content) {
    Problems found = new Problems();
    YamlReader reader = new YamlReader(found);
    List<YamlDocument> documents =
        reader.decode(content).map(YamlDocument::split).orElse(List.of());
    if (documents.size() > 1) {
      withMoreDocuments.add(path);
    }
    Optional<YamlNode> node =
        documents.stream().findFirst().map(YamlDocument::text).flatMap(reader::read);
    node.ifPresent(root -> OptimusFields.checkKeys(root, found));
    found.all().forEach(problem -> problems.add(problem.show(path)));
    return node.filter(root -> found.isEmpty());
  }

  private void spec(String path) {
    Optional<YamlNode> spec = yaml(path).map(Fields::withoutExtensions);
    if (spec.isEmpty()) {
      return;
    }
    YamlNode merged = spec.get();
    String root = namespace(path).map(OptimusImport::jobDirectory).orElse("");
    Map<String, String> notes = new TreeMap<>();
    for (String parent : parents(path)) {
      if (!parent.startsWith(root)) {
        notes.put(
            parent, "is not inherited: Optimus reads no parent above the namespace's job path");
        continue;
      }
      Optional<YamlNode> inherited = yaml(parent).map(Fields::withoutExtensions);
      if (inherited.isEmpty()) {
        problems.add(path + ": not imported, because " + parent + " cannot be read");
        return;
      }
      merged = OptimusParents.merge(merged, inherited.get());
    }
    if (withMoreDocuments.contains(path)) {
      notes.put(SPEC, "only the first YAML document is read, as in Optimus");
    }
    if (namespace(path).isEmpty() && !config.items("namespaces").isEmpty()) {
      notes.put(
          CONFIG, "no namespace contains this job's directory, so Optimus does not deploy it");
    }
    OptimusFields fields = OptimusFields.of(merged);
    notes.forEach(fields::note);
    String name = fields.text("name");
    if (!Bounds.isName(name)) {
      problems.add(path + ": " + Problems.quote(name) + " is not a valid job name in Signalbox");
    } else if (specs.values().stream().anyMatch(other -> other.text("name").equals(name))) {
      problems.add(path + ": another job is already named " + name);
    } else {
      specs.put(path, fields);
    }
  }

  /** The {@code this.yaml} files that a job specification inherits from, nearest first. */
  private List<String> parents(String path) {
    List<String> parents = new ArrayList<>();
    String directory = path;
    while (!directory.isEmpty()) {
      directory = directory.substring(0, Math.max(0, directory.lastIndexOf('/')));
      parents.add(directory.isEmpty() ? PARENT : directory + "/" + PARENT);
    }
    return parents.stream().filter(parent -> files.get(parent) != null).toList();
  }

  /** The window presets of the project, by their names in lower case. */
  private Map<String, OptimusFields> presets() {
    Map<String, OptimusFields> windows = new TreeMap<>();
    yaml(normalize(config.map("project").text("preset_path")))
        .map(file -> OptimusFields.of(file).map("presets"))
        .ifPresent(
            presets ->
                presets
                    .keys()
                    .forEach(
                        name ->
                            windows.put(
                                name.toLowerCase(Locale.ROOT), presets.map(name).map("window"))));
    return windows;
  }

  private Imported jobs(long startMs) {
    Map<String, String> scheduled = new TreeMap<>();
    specs.forEach(
        (path, spec) -> {
          if (OptimusSchedule.isDue(spec, startMs)) {
            scheduled.put(spec.text("name"), fullName(path, spec));
          }
        });
    OptimusProject project =
        new OptimusProject(
            config.map("project").text("name"), plugins, presets(), scheduled, startMs);
    List<ImportedJob> jobs = new ArrayList<>();
    specs.forEach(
        (path, spec) -> {
          String namespace = namespace(path).map(fields -> fields.text("name")).orElse("");
          OptimusJob.Converted converted =
              new OptimusJob(spec, project, namespace).make(assets(path));
          converted
              .job()
              .ifPresentOrElse(
                  job -> needs(job, path),
                  () ->
                      problems.add(
                          path
                              + ": its job file is invalid; correct the errors listed at its top"));
          jobs.add(new ImportedJob(fullName(path, spec), converted.files(), converted.notes()));
        });
    return new Imported(jobs, List.copyOf(problems), setUp);
  }

  private String fullName(String path, OptimusFields spec) {
    String namespace = namespace(path).map(fields -> fields.text("name")).orElse(FullName.DEFAULT);
    return FullName.in(namespace, spec.text("name"));
  }

  private Map<String, byte[]> assets(String spec) {
    String directory = spec.substring(0, spec.length() - SPEC.length()) + OptimusJob.ASSETS;
    Map<String, byte[]> assets = new TreeMap<>();
    files
        .subMap(directory, directory + Character.MAX_VALUE)
        .forEach((path, content) -> assets.put(path.substring(directory.length()), content));
    return assets;
  }

  /** The Optimus namespace whose directory contains the specification. */
  private Optional<OptimusFields> namespace(String path) {
    return config.items("namespaces").stream()
        .filter(namespace -> path.startsWith(jobDirectory(namespace)))
        .max(Comparator.comparingInt(namespace -> jobDirectory(namespace).length()));
  }

  /** The namespace's job directory with a trailing slash; empty for the project root. */
  private static String jobDirectory(OptimusFields namespace) {
    String path = normalize(namespace.map("job").text("path"));
    return path.isEmpty() ? "" : path + "/";
  }

  private static String normalize(String path) {
    return Stream.of(path.split("/", -1))
        .filter(part -> !part.isEmpty() && !part.equals("."))
        .collect(Collectors.joining("/"));
  }

  private void needs(Good job, String path) {
    // Optimus stores the names in upper case, and prefers variables to config.
    Map<String, String> known = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String key : List.of("config", "variables")) {
      known.putAll(config.map("project").map(key).texts());
      namespace(path).ifPresent(fields -> known.putAll(fields.map(key).texts()));
    }
    String namespace = FullName.namespace(job.spec().name());
    for (String name : Variables.named(job.spec())) {
      String value = known.getOrDefault(name, "VALUE").replace("'", "'\\''");
      setUp.add("signalbox variable set " + FullName.in(namespace, name) + " '" + value + "'");
    }
    job.spec().tasks().stream()
        .flatMap(task -> SecretReferences.names(task).stream())
        .forEach(name -> setUp.add("signalbox secret set " + FullName.in(namespace, name)));
    job.alerts()
        .to()
        .forEach(name -> setUp.add("alerts." + name + ".url in the server configuration"));
  }
}
