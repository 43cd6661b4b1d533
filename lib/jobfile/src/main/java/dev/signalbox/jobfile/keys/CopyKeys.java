package dev.signalbox.jobfile.keys;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopyOptions;
import dev.signalbox.core.job.CopyOptions.Alter;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.IfExists;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.yaml.Fields;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of {@code into}. */
public final class CopyKeys {
  record Target(CopySpec copy, boolean uploads, CopyOptions options) {}

  static final KeyTable<Target> INTO = new KeyTable<>("into");
  private static final Type<String> FILE =
      Type.text(
          "path",
          path -> CopySpec.isFile(withoutReferences(path)),
          "the relative path of one file");
  private static final StoredKeys<Target> STORED = new StoredKeys<>(INTO, to -> to.options.keys());
  private static final int NAME_BYTES_MAX = 512;
  private static final int KEYS_MAX = 16;

  private static final Key<Target, String> DATASOURCE =
      INTO.key(
              "datasource",
              Type.text(Datasource.BYTES_MAX),
              "The name or URL of the table's data source. Default: the task's `datasource`. As the only key, it names [where extended statements store](../guides/models.md#another-data-source) models and results.")
          .from(to -> to.copy.datasource());
  private static final Key<Target, String> TABLE =
      INTO.key(
              "table",
              Type.text(NAME_BYTES_MAX),
              "`TABLE` or `SCHEMA.TABLE`. It is created if it does not exist, and so is its schema in PostgreSQL and DuckDB.")
          .from(to -> to.copy.table());
  private static final Key<Target, String> SCHEMA =
      INTO.key(
              "schema",
              Type.text(NAME_BYTES_MAX),
              "With `replicate`: the schema of the replicas. It is created if it does not exist.")
          .from(to -> to.copy.replication().schema());
  private static final Key<Target, CopySpec.Mode> MODE =
      INTO.key(
              "mode",
              Type.oneOf(List.of(CopySpec.Mode.values())),
              "What happens to the [existing rows](../guides/copying.md#modes). Required with `table`. `replicate` takes only `window`.")
          .alwaysWritten()
          .from(
              to ->
                  to.copy.mode() == CopySpec.Mode.WINDOW
                          || !(to.copy.table().isEmpty() || to.copy.replicates())
                      ? to.copy.mode()
                      : null);
  private static final Key<Target, List<String>> KEYS =
      INTO.key(
              "keys",
              Type.oneOrMore(
                  name -> !name.isNull() && Bounds.bytes(name.text()) <= NAME_BYTES_MAX,
                  "column names"),
              "The columns by which `merge` matches rows. With `replicate`, they apply to tables without a primary key.")
          .alias("key")
          .from(to -> to.copy.keys());
  private static final Key<Target, String> COLUMN =
      INTO.key(
              "column",
              Type.text(NAME_BYTES_MAX),
              "The date or timestamp column by which `window` selects rows.")
          .from(to -> to.copy.column());
  private static final Key<Target, Boolean> ALTER =
      INTO.key(
              "alter",
              Type.BOOLEAN,
              "Whether the table's [columns follow the source](../guides/copying.md#changing-columns). By default they do if a copy has created the table.")
          .alwaysWritten()
          .from(to -> to.options.alter() == Alter.OWN ? null : to.options.alter() == Alter.ANY);
  private static final Key<Target, Boolean> ATOMIC =
      INTO.key(
              "atomic",
              Type.BOOLEAN,
              "`false` accepts a target that a [failure](../guides/copying.md#failures-and-retries) can leave half written.")
          .byDefault(true)
          .from(to -> to.copy.atomic());
  private static final Key<Target, String> ARTIFACT =
      INTO.key(
              "artifact",
              FILE,
              "An artifact to write instead of a table: `.parquet` or `.xlsx`, or `.csv`, `.tsv`, `.json` or `.jsonl` with or without `.gz`. A final `.zip` packs it.")
          .from(to -> to.uploads ? null : to.copy.artifact());
  private static final Key<Target, String> REMOTE =
      INTO.key(
              "file",
              FILE,
              "The same in a [connection](../guides/remote-files.md), as `CONNECTION:PATH`.")
          .from(to -> to.uploads ? to.copy.artifact() : null);

  private static final Key<Target, Boolean> SPREADSHEET =
      INTO.key(
              "spreadsheet",
              Type.BOOLEAN,
              "`true` writes a CSV file for people: with a byte order mark, and with an apostrophe before text that a spreadsheet would run as a formula.")
          .from(to -> to.options.spreadsheet());

  static {
    STORED.text(Name.FORMAT, LoadKeys.FORMATS, "The format of a file whose name does not show it.");
    STORED.text(
        Name.DELIMITER,
        LoadKeys.delimiters(_ -> false),
        "The character between the fields of a CSV or TSV file, or `tab`.");
    STORED.text(
        Name.DECIMAL,
        LoadKeys.decimals(_ -> false),
        "The decimal separator of a CSV or TSV file: `\".\"` or `\",\"`. It must differ from the delimiter.");
    STORED.text(
        Name.ENCODING,
        LoadKeys.encodings(_ -> false, Charset::canEncode),
        "The encoding of a text file, instead of UTF-8. A character that it lacks fails the copy.");
    STORED.text(
        Name.ENCRYPT,
        LoadKeys.CONNECTION,
        "The [`pgp` connection](../guides/remote-files.md#zip-and-pgp) that encrypts the file.");
    STORED.text(
        Name.IF_EXISTS, Type.oneOf(List.of("replace", "fail", "keep-both")), IfExists.DESCRIPTION);
    STORED.text(
        Name.OMITTED,
        Type.oneOf(List.of("clear", "keep")),
        "Whether `merge` clears or keeps the values of a column that the input [does not have](../guides/http.md#omitted-fields). Default: `keep`.");
  }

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
      Stream.of(TaskKeys.LOAD, TaskKeys.REPLICATE)
          .filter(key -> key.isIn(fields))
          .forEach(key -> key.reject(fields, "requires \"into\""));
      return task;
    }
    if (task.action() instanceof Action.Sql sql && sql.retryStatement()) {
      TaskKeys.INTO.reject(
          fields, "cannot be used with \"retry-scope: statement\"; set \"retry-scope: program\"");
    }
    int before = fields.problems().count();
    Fields map = INTO.open(fields, TaskKeys.INTO);
    LoadKeys.Load load = LoadKeys.read(fields);
    if (Location.isUrl(load.file())) {
      TaskKeys.LOAD.reject(fields, Location.URL_ADVICE);
    }
    CopySpec copy = read(fields, map, load.file());
    CopyOptions options =
        new CopyOptions(
            ALTER.find(map).map(any -> any ? Alter.ANY : Alter.NONE).orElse(Alter.OWN),
            SPREADSHEET.get(map),
            STORED.read(map));
    boolean onlyDatasource =
        INTO.keys().stream().allMatch(key -> key.isIn(map) == key.equals(DATASOURCE));
    if (fields.problems().count() == before && !(onlyDatasource && copy.storesModels())) {
      check(copy, options, map);
      checkFileKeys(copy, options, map);
      if (load.format().keys().has(Name.ONCE)
          && (copy.mode() != CopySpec.Mode.APPEND || !copy.atomic())) {
        TaskKeys.LOAD.reject(fields, "takes \"once\" only with an atomic \"mode: append\"");
      }
    }
    List<String> artifacts = new ArrayList<>(task.files().artifacts());
    if (ARTIFACT.isIn(map) && !artifacts.contains(copy.artifact())) {
      artifacts.add(copy.artifact());
    }
    return task.withAction(task.action() instanceof Action.Sql sql ? sql.into(copy) : task.action())
        .with(TaskOption.FILE_FORMAT, load.format())
        .with(TaskOption.UPLOADS, REMOTE.isIn(map))
        .with(TaskOption.COPY_OPTIONS, options)
        .withFiles(task.files().withArtifacts(artifacts));
  }

  private static CopySpec read(Fields task, Fields map, String load) {
    CopySpec.Mode mode = MODE.get(map);
    return new CopySpec(
        load,
        (ARTIFACT.isIn(map) || REMOTE.isIn(map))
            ? ""
            : DATASOURCE.find(map).orElseGet(() -> TaskKeys.DATASOURCE.get(task)),
        TABLE.get(map),
        mode,
        KEYS.get(map),
        (REMOTE.isIn(map) ? REMOTE : ARTIFACT).get(map),
        ATOMIC.get(map),
        COLUMN.get(map),
        ReplicateKeys.read(task, SCHEMA.get(map), mode == CopySpec.Mode.WINDOW));
  }

  /** The value of the task's {@code datasource}. A task that loads a file has none. */
  static @Nullable String source(TaskSpec task) {
    String name = Datasource.of(task);
    return (name.isEmpty() || (task.action() instanceof Action.Copy copy && copy.loadsFile()))
        ? null
        : name;
  }

  static @Nullable Object write(TaskSpec task) {
    return task.action() instanceof Action.Database own && !own.target().isNone()
        ? INTO.write(
            new Target(
                own.target(), task.get(TaskOption.UPLOADS), task.get(TaskOption.COPY_OPTIONS)))
        : null;
  }

  private static void checkFileKeys(CopySpec copy, CopyOptions options, Fields map) {
    if (options.keys().has(Name.OMITTED)
        && (copy.mode() != CopySpec.Mode.MERGE || copy.table().isEmpty() || copy.replicates())) {
      map.report("omitted", ErrorCode.JOB_INVALID_VALUE, "requires \"mode: merge\"");
    } else if (copy.artifact().isEmpty()) {
      INTO.keys().stream()
          .filter(key -> STORED.contains(key) && key.isIn(map) && !key.name().equals("omitted"))
          .forEach(key -> key.reject(map, "requires " + ARTIFACT + " or " + REMOTE));
    } else {
      options
          .problem(withoutReferences(copy.artifact()))
          .ifPresent(problem -> (REMOTE.isIn(map) ? REMOTE : ARTIFACT).reject(map, problem));
    }
  }

  private static void check(CopySpec copy, CopyOptions options, Fields map) {
    boolean byWindow = copy.mode() == CopySpec.Mode.WINDOW;
    if (byWindow != COLUMN.isIn(map)) {
      (byWindow ? MODE : COLUMN)
          .reject(
              map,
              byWindow
                  ? "needs a \"column\" with dates or timestamps"
                  : "requires \"mode: window\"");
    } else if (SPREADSHEET.isIn(map)
        && options
            .kindOf(withoutReferences(copy.artifact()))
            .filter(FileKind::isDelimited)
            .isEmpty()) {
      SPREADSHEET.reject(map, "requires a .csv file or a .tsv file in \"artifact\" or \"file\"");
    } else if (copy.replicates()) {
      checkReplication(copy, map);
    } else if (SCHEMA.isIn(map)) {
      SCHEMA.reject(map, "requires \"replicate\"; write table: SCHEMA.TABLE");
    } else {
      checkCopy(copy, map);
    }
  }

  private static void checkReplication(CopySpec copy, Fields map) {
    Stream.of(ARTIFACT, REMOTE)
        .filter(key -> key.isIn(map))
        .forEach(key -> key.reject(map, "cannot be used with \"replicate\", which writes tables"));
    if (MODE.isIn(map) && copy.mode() != CopySpec.Mode.WINDOW) {
      MODE.reject(map, "is chosen by \"replicate\" for each table; remove it");
    } else if (TABLE.isIn(map) && (copy.replication().lists() || SCHEMA.isIn(map))) {
      TABLE.reject(map, "requires one \"table\" in \"replicate\", and no " + SCHEMA);
    }
  }

  private static void checkCopy(CopySpec copy, Fields map) {
    if (ARTIFACT.isIn(map) || REMOTE.isIn(map)) {
      Key<Target, String> file = REMOTE.isIn(map) ? REMOTE : ARTIFACT;
      INTO.keys().stream()
          .filter(
              key ->
                  !key.equals(file)
                      && !key.equals(SPREADSHEET)
                      && !STORED.contains(key)
                      && key.isIn(map))
          .forEach(key -> key.reject(map, "cannot be used with " + file));
      if (Location.isUrl(copy.artifact())) {
        file.reject(map, Location.URL_ADVICE + " in " + REMOTE);
      } else if (file.equals(REMOTE)
          && !Location.isWrittenAsRemote(copy.artifact())
          && !copy.artifact().startsWith("${")) {
        file.reject(map, "must be CONNECTION:PATH; for a file of the run, write " + ARTIFACT);
      }
    } else if (copy.table().isBlank() || copy.datasource().isBlank()) {
      map.report(
          ErrorCode.JOB_MISSING_KEY,
          "needs a \"table\" in a data source, an \"artifact\" or a \"file\"");
    } else if (!MODE.isIn(map)) {
      map.report(ErrorCode.JOB_MISSING_KEY, "needs a \"mode\": replace, append, merge or window");
    } else if (copy.mode() != CopySpec.Mode.MERGE && KEYS.isIn(map)) {
      KEYS.reject(map, "requires \"mode: merge\"");
    } else if (copy.mode() == CopySpec.Mode.MERGE
        && (copy.keys().isEmpty() || copy.keys().size() > KEYS_MAX)) {
      MODE.reject(map, "needs \"keys\": 1 to " + KEYS_MAX + " columns that identify a row");
    }
  }
}
