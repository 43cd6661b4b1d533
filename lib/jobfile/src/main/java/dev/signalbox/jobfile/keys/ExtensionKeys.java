package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.TaskType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The keys of one task type, derived from its extension's declaration. */
public final class ExtensionKeys {
  /** Text that resembles a reference to a secret, but would be passed on unchanged. */
  private static final Pattern BROKEN_SECRET =
      Pattern.compile("\\$\\{(?!secrets\\.[\\w.-]+})[{\\s]*secret(s|-files)?\\.");

  private final TaskType.Declaration type;
  private final KeyTable<Map<String, String>> table;
  private final Key<TaskSpec, Object> action;

  private ExtensionKeys(TaskType.Declaration type, KeyTable<TaskSpec> task) {
    this.type = type;
    table = new KeyTable<>(type.name());
    type.settings().forEach(this::declare);
    action =
        task.key(type.name(), table.type().with("x-outputs", outputs()), type.description())
            .alwaysWritten()
            .from(
                TaskKeys.action(
                    Action.Extension.class,
                    own -> own.kind().equals(type.name()) ? table.write(own.settings()) : null));
  }

  /** Declares a task key for each task type that an installed extension provides. */
  static List<ExtensionKeys> declareAll(KeyTable<TaskSpec> task) {
    return TaskType.installed().stream().map(type -> new ExtensionKeys(type, task)).toList();
  }

  private void declare(Setting setting) {
    if (setting.form() == Setting.Form.MAP) {
      table
          .key(setting.name(), Type.SCALAR.map(), setting.description())
          .from(stored -> setting.entriesIn(stored).isEmpty() ? null : setting.entriesIn(stored));
      return;
    }
    var key =
        table
            .key(setting.name(), Type.SCALAR, setting.description())
            .alwaysWritten()
            .from(stored -> stored.get(setting.name()));
    if (setting.form() == Setting.Form.REQUIRED_TEXT) {
      key.required();
    }
  }

  Key<TaskSpec, Object> action() {
    return action;
  }

  private List<String> outputs() {
    return type.outputs().stream().map(TaskType.Output::name).toList();
  }

  /** The names of a task's outputs, if its type declares them. */
  public static Optional<List<String>> outputsOf(TaskSpec task) {
    return TaskKeys.EXTENSIONS.stream()
        .filter(each -> each.type.name().equals(task.action().kind()))
        .findFirst()
        .map(ExtensionKeys::outputs);
  }

  static Action read(Fields task) {
    ExtensionKeys keys =
        TaskKeys.EXTENSIONS.stream()
            .filter(each -> each.action.isIn(task))
            .findFirst()
            .orElseThrow();
    Fields fields = keys.table.open(task, keys.action);
    Map<String, String> stored = new TreeMap<>();
    for (Setting setting : keys.type.settings()) {
      String name = setting.name();
      if (!fields.has(name)) {
        if (setting.form() == Setting.Form.REQUIRED_TEXT && fields.isMap()) {
          fields.report(
              ErrorCode.JOB_MISSING_KEY, "is missing the required key " + Problems.quote(name));
        }
      } else if (setting.form() == Setting.Form.MAP) {
        readMap(fields, setting, stored);
      } else {
        Optional<String> text = text(fields, name, fields.node(name).orElseThrow());
        text.ifPresent(given -> stored.put(name, given));
        text.filter(given -> !given.contains("${"))
            .flatMap(setting.problem())
            .ifPresent(problem -> fields.report(name, ErrorCode.JOB_INVALID_VALUE, problem));
      }
    }
    return new Action.Extension(keys.type.name(), stored);
  }

  private static void readMap(Fields fields, Setting setting, Map<String, String> stored) {
    String key = setting.name();
    YamlNode node = fields.node(key).orElseThrow();
    if (!(node instanceof YamlNode.Mapping map)) {
      fields.report(key, ErrorCode.JOB_WRONG_TYPE, "must be a map, not " + node.kind());
      return;
    }
    for (YamlNode.Entry entry : map.entries()) {
      String name = entry.key().text();
      Optional<String> problem =
          name.contains("${")
              ? Optional.of("cannot contain a reference")
              : setting.problem().apply(name);
      problem.ifPresent(
          why ->
              fields.report(
                  key,
                  entry.key(),
                  ErrorCode.JOB_INVALID_VALUE,
                  "has the name " + Problems.quote(name) + ", which " + why));
      if (!(entry.value() instanceof YamlNode.Scalar)) {
        fields.report(
            key,
            entry.value(),
            ErrorCode.JOB_WRONG_TYPE,
            "needs one text for " + Problems.quote(name) + ", not " + entry.value().kind());
        continue;
      }
      String text = text(fields, key, entry.value()).orElse("");
      if (stored.put(setting.keyOf(name), text) != null) {
        Fields.duplicate(fields.problems(), entry.key(), Problems.quote(key));
      }
    }
  }

  private static Optional<String> text(Fields fields, String key, YamlNode node) {
    Optional<String> text = fields.value(key, node, Bounds.VALUE_BYTES_MAX);
    if (text.filter(BROKEN_SECRET.asPredicate()).isPresent()) {
      fields.report(
          key,
          node,
          ErrorCode.JOB_INVALID_VALUE,
          "can refer to a secret only as ${secrets.NAME}, without a filter or a default");
    }
    return text;
  }
}
