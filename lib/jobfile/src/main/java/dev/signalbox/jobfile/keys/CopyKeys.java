package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.yaml.Fields;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of {@code into}. */
public final class CopyKeys {
  static final KeyTable<CopySpec> INTO = new KeyTable<>("into");
  private static final Type<String> FILE =
      Type.text(
          "path",
          path -> CopySpec.isFile(withoutReferences(path)),
          "the relative path of one .parquet or .csv file");
  private static final int NAME_BYTES_MAX = 512;
  private static final int KEYS_MAX = 16;

  private static final Key<CopySpec, String> DATASOURCE =
      INTO.key(
              "datasource",
              Type.text(Datasource.BYTES_MAX),
              "The name or URL of the table's data source. Default: the task's `datasource`. As the only key, it names [where extended statements store](../guides/models.md#another-data-source) models and results.")
          .from(CopySpec::datasource);
  private static final Key<CopySpec, String> TABLE =
      INTO.key(
              "table",
              Type.text(NAME_BYTES_MAX),
              "`TABLE` or `SCHEMA.TABLE`. It is created if it does not exist.")
          .from(CopySpec::table);
  private static final Key<CopySpec, CopySpec.Mode> MODE =
      INTO.key(
              "mode",
              Type.oneOf(List.of(CopySpec.Mode.values())),
              "What happens to the [existing rows](../guides/copying.md#modes). Required with `table`.")
          .alwaysWritten()
          .from(copy -> copy.table().isEmpty() ? null : copy.mode());
  private static final Key<CopySpec, List<String>> KEYS =
      INTO.key(
              "keys",
              Type.oneOrMore(
                  name -> !name.isNull() && Bounds.bytes(name.text()) <= NAME_BYTES_MAX,
                  "column names"),
              "The columns by which `merge` matches rows.")
          .from(CopySpec::keys);
  private static final Key<CopySpec, Boolean> ATOMIC =
      INTO.key(
              "atomic",
              Type.BOOLEAN,
              "`false` accepts a target that a [failure](../guides/copying.md#failures-and-retries) can leave half written.")
          .byDefault(true)
          .from(CopySpec::atomic);
  private static final Key<CopySpec, String> ARTIFACT =
      INTO.key("artifact", FILE, "A `.parquet` or `.csv` file to write instead of a table.")
          .from(CopySpec::artifact);

  private CopyKeys() {}

  /**
   * Replaces each {@code ${...}} reference with a placeholder, so that the rest of the path can be
   * validated. A trailing reference may supply the extension, so ".csv" is appended to it.
   */
  static String withoutReferences(String path) {
    return path.replaceFirst("}$", "}.csv").replaceAll("\\$\\{[^}]*}", "x");
  }

  /** Adds {@code into} and {@code load} to a task whose other settings have been read. */
  public static TaskSpec readInto(TaskSpec task, Fields fields) {
    if (!TaskKeys.INTO.isIn(fields)) {
      if (TaskKeys.LOAD.isIn(fields)) {
        TaskKeys.LOAD.reject(fields, "requires \"into\"");
      }
      return task;
    }
    if (task.action() instanceof Action.Sql sql && sql.retryStatement()) {
      TaskKeys.INTO.reject(
          fields, "cannot be used with \"retry: statement\"; set \"retry: program\"");
    }
    int before = fields.problems().count();
    Fields map = INTO.open(fields, TaskKeys.INTO);
    String target =
        ARTIFACT.isIn(map)
            ? ""
            : DATASOURCE.find(map).orElseGet(() -> TaskKeys.DATASOURCE.get(fields));
    LoadKeys.Load load = LoadKeys.read(fields);
    CopySpec copy =
        new CopySpec(
            load.file(),
            target,
            TABLE.get(map),
            MODE.get(map),
            KEYS.get(map),
            ARTIFACT.get(map),
            ATOMIC.get(map));
    boolean onlyDatasource =
        INTO.keys().stream().allMatch(key -> key.isIn(map) == key.equals(DATASOURCE));
    if (fields.problems().count() == before && !(onlyDatasource && copy.storesModels())) {
      check(copy, map);
    }
    List<String> artifacts = new ArrayList<>(task.files().artifacts());
    if (!copy.artifact().isEmpty() && !artifacts.contains(copy.artifact())) {
      artifacts.add(copy.artifact());
    }
    return task.withAction(task.action() instanceof Action.Sql sql ? sql.into(copy) : task.action())
        .with(TaskOption.FILE_FORMAT, load.format())
        .withFiles(task.files().withArtifacts(artifacts));
  }

  /** The value of the task's {@code datasource}. A task that loads a file has none. */
  static @Nullable String source(TaskSpec task) {
    String name = Datasource.of(task);
    return (name.isEmpty() || (task.action() instanceof Action.Copy copy && copy.loadsFile()))
        ? null
        : name;
  }

  private static void check(CopySpec copy, Fields map) {
    if (ARTIFACT.isIn(map)) {
      INTO.keys().stream()
          .filter(key -> !key.equals(ARTIFACT) && key.isIn(map))
          .forEach(key -> key.reject(map, "cannot be used with " + ARTIFACT));
    } else if (copy.table().isBlank() || copy.datasource().isBlank()) {
      map.report(
          ErrorCode.JOB_MISSING_KEY, "needs a \"table\" in a data source, or an \"artifact\"");
    } else if (!MODE.isIn(map)) {
      map.report(ErrorCode.JOB_MISSING_KEY, "needs a \"mode\": replace, append or merge");
    } else if (copy.mode() != CopySpec.Mode.MERGE && KEYS.isIn(map)) {
      KEYS.reject(map, "requires \"mode: merge\"");
    } else if (copy.mode() == CopySpec.Mode.MERGE
        && (copy.keys().isEmpty() || copy.keys().size() > KEYS_MAX)) {
      MODE.reject(map, "needs \"keys\": 1 to " + KEYS_MAX + " columns that identify a row");
    }
  }
}
