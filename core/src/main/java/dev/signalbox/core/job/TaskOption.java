package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.warning.Strictness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A typed task field that is stored under a tag. Declaring it here is enough for it to be stored,
 * copied with its task, counted toward the job's size and gated by level.
 */
public final class TaskOption<T> implements Comparable<TaskOption<?>> {
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();

  /** All declared options. The constructor adds each one while this class is initialized. */
  private static final List<TaskOption<?>> ALL = new ArrayList<>();

  public static final TaskOption<FileSpec> FILES =
      new TaskOption<>(
          FIELDS.field(1, Feature.FILES),
          FileSpec.NONE,
          FileSpec::read,
          FileSpec::write,
          FileSpec::bytes);

  /** Whether references may use fields, defaults and filters. If not, those are literal text. */
  public static final TaskOption<Boolean> EXPRESSIONS = flag(2, Feature.EXPRESSIONS);

  /** The upstream tasks whose outputs this task reads, named relative to its own job. */
  public static final TaskOption<List<String>> READS = texts(3, Feature.EXPRESSIONS);

  /** The task's for-each item, which expressions read as {@code each}. At most one element. */
  public static final TaskOption<List<String>> ITEM = texts(4, Feature.EXPRESSIONS);

  /** Whether the task may fail without failing the run. */
  public static final TaskOption<Boolean> OPTIONAL = flag(5, Feature.CONTROL_FLOW);

  public static final TaskOption<ExitCodes> EXIT_CODES =
      of(6, Feature.CONTROL_FLOW, ExitCodes.NONE, ExitCodes::read, ExitCodes::write);
  public static final TaskOption<OnTimeout> ON_TIMEOUT =
      of(
          7,
          Feature.CONTROL_FLOW,
          OnTimeout.FAIL,
          in -> in.oneOf(OnTimeout.values()),
          (value, out) -> out.u8(value.ordinal()));
  public static final TaskOption<Repeat> REPEAT =
      of(8, Feature.CONTROL_FLOW, Repeat.NONE, Repeat::read, Repeat::write);

  /** The set-up tasks that this task tears down, named relative to its own job. */
  public static final TaskOption<List<String>> TEARS_DOWN = texts(9, Feature.CONTROL_FLOW);

  /** Marks a job call as an {@link Action.DetachedJob}; see {@link ActionCodec}. */
  static final TaskOption<Boolean> DETACHED = flag(10, Feature.CONTROL_FLOW);

  public static final TaskOption<PoolUse> POOL =
      of(11, Feature.POOLS, PoolUse.NONE, PoolUse::read, PoolUse::write);

  /** The task's priority, which is added to that of its run. */
  public static final TaskOption<Integer> PRIORITY = number(12, Feature.POOLS);

  /** How many tasks of the job may run at a time in one run; 0 is unlimited. */
  public static final TaskOption<Integer> JOB_AT_MOST = number(13, Feature.POOLS);

  /** The form of an {@link Action.Approval}; see {@link ActionCodec}. */
  static final TaskOption<ApprovalForm> APPROVAL =
      of(14, Feature.APPROVALS, ApprovalForm.NONE, ApprovalForm::read, ApprovalForm::write);

  /** The outputs that are stored for later runs, with their initial values. */
  public static final TaskOption<Map<String, String>> STATE =
      of(15, Feature.TASK_STATE, Map.of(), ByteReader::map, (state, out) -> out.map(state));

  /** Whether the loop's items are typed, so that lists and objects are not treated as text. */
  public static final TaskOption<Boolean> TYPED_ITEMS = flag(16, Feature.EXPRESSIONS);

  /** The data source whose URL is passed to a non-SQL task; empty for none. */
  public static final TaskOption<String> DATASOURCE =
      of(17, Feature.ENVIRONMENTS, "", ByteReader::string, (name, out) -> out.string(name));

  /** Marks a stored command as an {@link Action.PythonProgram}; see {@link ActionCodec}. */
  static final TaskOption<Boolean> PYTHON = flag(18, Feature.PYTHON_TASKS);

  /** The target of an {@link Action.Database}; see {@link ActionCodec}. */
  static final TaskOption<CopySpec> COPY =
      of(19, Feature.COPYING, CopySpec.NONE, CopySpec::read, CopySpec::write);

  /** The task's {@code reads} and {@code produces} keys. */
  public static final TaskOption<DatasetUse> DATASETS =
      of(20, Feature.DATASETS, DatasetUse.NONE, DatasetUse::read, DatasetUse::write);

  /** The tables found in the task's SQL when its job was registered. */
  public static final TaskOption<DatasetUse> TABLES =
      of(21, Feature.DATASETS, DatasetUse.NONE, DatasetUse::read, DatasetUse::write);

  /**
   * The data source that a registered dbt or replication task writes, as written, before variables
   * are substituted. The dataset names of its tables are derived from this text.
   */
  public static final TaskOption<String> TABLE_SOURCE =
      of(22, Feature.DATASETS, "", ByteReader::string, (source, out) -> out.string(source));

  /** Whether the task skips its job's assets, so that its image needs no tools to unpack them. */
  public static final TaskOption<Boolean> NO_ASSETS = flag(23, Feature.CONTROL_FLOW);

  /** The loop over a literal list that the task belongs to; see {@link ListLoopCodec}. */
  static final TaskOption<List<String>> LIST_LOOP = texts(24, Feature.TYPED_VALUES);

  /** Whether the task's loop item is a JSON string, although it looks like another JSON value. */
  public static final TaskOption<Boolean> TEXT_ITEM = flag(25, Feature.TYPED_VALUES);

  /**
   * A key such as {@code ${params.customer}} that partitions the values which the task stores
   * between runs. Each resolved key has its own values.
   */
  public static final TaskOption<String> STATE_KEY =
      of(26, Feature.STATE_KEYS, "", ByteReader::string, (key, out) -> out.string(key));

  /** The task's name in an earlier version of its job; empty for none. */
  public static final TaskOption<String> RENAMED_FROM =
      of(27, Feature.RENAMES, "", ByteReader::string, (name, out) -> out.string(name));

  /** The descriptions of the datasets that the task produces. */
  public static final TaskOption<Map<String, String>> DESCRIPTIONS =
      of(28, Feature.CHECKS, Map.of(), ByteReader::map, (texts, out) -> out.map(texts));

  /** The events that the task may send. */
  public static final TaskOption<List<String>> SENDS = texts(29, Feature.TASK_EVENTS);

  /** How to read the file that the task loads. */
  public static final TaskOption<FileFormat> FILE_FORMAT =
      of(30, Feature.FILE_FORMATS, FileFormat.NONE, FileFormat::read, FileFormat::write);

  /** The file with the Python dependencies of a command or script; empty for none. */
  public static final TaskOption<String> REQUIREMENTS =
      of(31, Feature.REQUIREMENTS, "", ByteReader::string, (file, out) -> out.string(file));

  /** The namespace variables that are read again for each attempt, not once per run. */
  public static final TaskOption<List<String>> READS_VARS = texts(32, Feature.TASK_VARIABLES);

  /** The variables that the task may set. */
  public static final TaskOption<List<String>> SETS_VARS = texts(33, Feature.TASK_VARIABLES);

  /** Whether later tasks get this task's artifacts even if it exited with an error. */
  public static final TaskOption<Boolean> ARTIFACTS_ALWAYS = flag(34, Feature.FAILURE_ARTIFACTS);

  /**
   * The resources, such as CPUs and memory, that each attempt reserves and is limited to. In a
   * run's copy of the task, the defaults of the namespace's policy are filled in.
   */
  public static final TaskOption<Resources> RESOURCES =
      of(35, Feature.RESOURCES, Resources.NONE, Resources::read, Resources::write);

  /** Memory doubles after each out-of-memory attempt, up to these bytes; 0 disables that. */
  public static final TaskOption<Long> MEMORY_MAX =
      of(36, Feature.RESOURCES, 0L, ByteReader::varint, (bytes, out) -> out.varint(bytes));

  /** The name of the task's pod template; empty for the worker's default. */
  public static final TaskOption<String> POD_TEMPLATE =
      of(37, Feature.POD_TEMPLATES, "", ByteReader::string, (name, out) -> out.string(name));

  public static final TaskOption<Identity> IDENTITY =
      of(38, Feature.IDENTITY, Identity.NONE, Identity::read, Identity::write);

  /** The job's {@code rules} key. Read it with {@link JobRules#of}. */
  public static final TaskOption<JobRules> RULES =
      of(
          39,
          Feature.JOB_RULES,
          JobRules.UNSET,
          in -> in.oneOf(JobRules.values()),
          (rules, out) ->
              (rules == JobRules.V0_6 ? out.uses(Feature.JOB_ORIGINS) : out).u8(rules.ordinal()));

  /** Whether the job or run predates level 5, and so defaults to the rules of release 0.4. */
  public static final TaskOption<Boolean> PREDATES_LEVEL_5 = flag(40, Feature.JOB_RULES);

  /** Whether a shell script ends at its first failed command. */
  public static final TaskOption<Boolean> STOP_ON_ERROR = flag(41, Feature.STOP_ON_ERROR);

  /** Whether references in SQL are bound, and the run's job, URL and errors can be read. */
  public static final TaskOption<Boolean> STRICT_REFERENCES = flag(42, Feature.STRICT_REFERENCES);

  /** The expressions in the task's SQL, each with its parameter's declared type or empty text. */
  public static final TaskOption<Map<String, String>> SQL_REFERENCES =
      of(43, Feature.STRICT_REFERENCES, Map.of(), ByteReader::map, (all, out) -> out.map(all));

  /** Whether SQL outputs keep their types, and a loop never splits text at commas. */
  public static final TaskOption<Boolean> TYPED_VALUES = flag(44, Feature.EXACT_LISTS);

  /** Whether each repetition receives the artifacts of the previous one, and passes them on. */
  public static final TaskOption<Boolean> ACCUMULATES = flag(45, Feature.ACCUMULATED_ARTIFACTS);

  /** Whether the task's nested job is inline: part of the calling job, whose name it has. */
  static final TaskOption<Boolean> INLINE = flag(46, Feature.TASK_GROUPS);

  /** The inline job, until its tasks have been added to the run. At most one element. */
  public static final TaskOption<List<JobSpec>> INLINE_JOB =
      of(
          47,
          Feature.TASK_GROUPS,
          List.of(),
          in -> List.of(SpecCodec.read(in)),
          (job, out) -> SpecCodec.write(job.getFirst(), out));

  /** Maps outputs of the task's job to the outputs of this task that supply them. */
  public static final TaskOption<Map<String, String>> EXPORTS =
      of(48, Feature.TASK_GROUPS, Map.of(), ByteReader::map, (names, out) -> out.map(names));

  /** The task's loop item, if it has not been inserted into the task. At most one element. */
  public static final TaskOption<List<StoredItem>> STORED_ITEM =
      of(
          49,
          Feature.LARGE_LISTS,
          List.of(),
          in -> List.of(StoredItem.read(in)),
          (item, out) -> item.getFirst().write(out));

  /** The environment variables whose values are passed in files. */
  public static final TaskOption<List<String>> ENV_AS_FILES = texts(50, Feature.LARGE_LISTS);

  /** The connections that a program gets as environment variables. */
  public static final TaskOption<List<String>> CONNECTIONS = texts(51, Feature.CONNECTIONS);

  /** The settings of an {@link Action.Extension} whose values are a {@link Location}. */
  public static final TaskOption<List<String>> LOCATIONS = texts(52, Feature.CONNECTIONS);

  /** Whether a copy's {@link CopySpec#artifact} is a {@link Location} in a connection. */
  public static final TaskOption<Boolean> UPLOADS = flag(53, Feature.CONNECTIONS);

  /** Whether the task's event starts a run even if another task has sent the same id. */
  public static final TaskOption<Boolean> OWN_EVENT_IDS = flag(54, Feature.OWN_EVENT_IDS);

  public static final TaskOption<CopyOptions> COPY_OPTIONS =
      of(55, Feature.COPY_OPTIONS, CopyOptions.NONE, CopyOptions::read, CopyOptions::write);

  /** Whether a copy fails instead of harming its table where earlier releases went on. */
  public static final TaskOption<Boolean> PROTECTS_TABLE = flag(56, Feature.COPY_OPTIONS);

  /** The checks that a copy runs on its table before it commits. */
  public static final TaskOption<List<Check>> EARLY_CHECKS =
      of(
          57,
          Feature.COPY_OPTIONS,
          List.of(),
          in -> in.list(Check::read),
          (checks, out) -> out.list(checks, Check::write));

  /** Whether a copy gives the upper-case column names of Snowflake and Oracle in lower case. */
  public static final TaskOption<Boolean> LOWER_CASE_NAMES = flag(58, Feature.COPY_OPTIONS);

  public static final TaskOption<DatasetKind> DATASET_KIND =
      of(
          59,
          Feature.DATASET_FACTS,
          DatasetKind.UNSET,
          in -> in.oneOf(DatasetKind.values()),
          (kind, out) -> out.u8(kind.ordinal()));

  /** The key of the task's updates, or {@link FanOut#ITEM} until its loop is expanded. */
  public static final TaskOption<String> DATASET_KEY =
      of(60, Feature.DATASET_FACTS, "", ByteReader::string, (key, out) -> out.string(key));

  /** Whether a table that is only found in the task's SQL goes into {@link #WRITES}. */
  public static final TaskOption<Boolean> EXPLICIT_DATASETS = flag(61, Feature.DATASET_FACTS);

  /** The tables that the task's SQL changes without completing them. They are only lineage. */
  public static final TaskOption<List<String>> WRITES = texts(62, Feature.DATASET_FACTS);

  /** Whether a backfill advances the task's {@link #STATE}, instead of a copy of it. */
  public static final TaskOption<Boolean> BACKFILL_STATE = flag(63, Feature.BACKFILL_STATE);

  /** The names and patterns of the values that an attempt may request while it runs. */
  public static final TaskOption<List<String>> LOOKS_UP = texts(64, Feature.LOOKUPS);

  /** Whether the task's failure fails the run only if it blocks a task without this option. */
  public static final TaskOption<Boolean> RECOVERABLE = flag(65, Feature.RECOVERABLE_TASKS);

  /** Whether a wait for a dataset is for unfinished writes before the run's window. */
  public static final TaskOption<Boolean> AWAITS_PREVIOUS = flag(66, Feature.PREVIOUS_WINDOWS);

  /** Whether a teardown also removes the work of the tasks between its set-ups and itself. */
  public static final TaskOption<Boolean> DISCARDS_WORK = flag(67, Feature.DISCARDED_WORK);

  /** What the task does, in Markdown. Read it with {@link TaskDisplay#description}. */
  public static final TaskOption<String> DESCRIPTION =
      of(70, Feature.DISPLAY_KEYS, "", ByteReader::string, (text, out) -> out.string(text));

  /** The path of the box that shows the task in a graph, such as {@code extract/eu}. */
  public static final TaskOption<String> GROUP =
      of(71, Feature.DISPLAY_KEYS, "", ByteReader::string, (path, out) -> out.string(path));

  /** Whether the job or run predates level 6. Read it with {@link JobOrigin#isKept}. */
  public static final TaskOption<Boolean> PREDATES_LEVEL_6 = flag(72, Feature.JOB_ORIGINS);

  /** Whether release 0.5 compiled an earlier version. Read it with {@link PythonValues#origin}. */
  public static final TaskOption<Boolean> PLAIN_RESULTS = flag(73, Feature.JOB_ORIGINS);

  /** Whether the job's file has a version that release 0.5 lacked, if nothing else shows that. */
  public static final TaskOption<Boolean> NEWER_FILE = flag(74, Feature.JOB_ORIGINS);

  public static final TaskOption<Strictness> STRICT =
      of(
          75,
          Feature.STRICT_JOBS,
          Strictness.NONE,
          in -> new Strictness(in.strings()),
          (own, out) -> out.strings(own.words(), own.words().size()));

  /** The outputs that are encrypted, and masked in logs. */
  public static final TaskOption<List<String>> SECRET_OUTPUTS = texts(76, Feature.SECRET_OUTPUTS);

  /** The names under which a program gets connections. Its environment says which these are. */
  public static final TaskOption<List<String>> CONNECTION_ALIASES =
      texts(77, Feature.CONNECTION_ALIASES);

  /** Whether a statement is skipped if it names a table that does not exist. */
  public static final TaskOption<Boolean> ALLOWS_MISSING_TABLE = flag(78, Feature.MISSING_TABLES);

  /** Whether the task's SQL has the filter {@code table}, which earlier workers would not bind. */
  public static final TaskOption<Boolean> TABLE_FILTER = flag(79, Feature.TABLE_FILTER);

  /** Whether a command or script may store checkpoints. A Python task always may. */
  public static final TaskOption<Boolean> CHECKPOINTS = flag(80, Feature.CHECKPOINTS);

  /** Whether a loop starts no further item once one has failed. */
  public static final TaskOption<Boolean> FAIL_FAST = flag(81, Feature.FAIL_FAST);

  /** Whether the task has references that servers and workers below level 7 cannot read. */
  public static final TaskOption<Boolean> NEWER_REFERENCES = flag(82, Feature.ITEM_REFERENCES);

  /** Whether {@link #ITEM} is only read through references, and not inserted into the texts. */
  public static final TaskOption<Boolean> OPAQUE_ITEM = flag(83, Feature.ITEM_REFERENCES);

  /** The options that an upgrade sets, rather than a job file. Later versions inherit them. */
  static final List<TaskOption<Boolean>> MARKS =
      List.of(PREDATES_LEVEL_5, PREDATES_LEVEL_6, PLAIN_RESULTS, NEWER_FILE);

  private final TaggedFields.Field field;
  private final T fallback;
  private final Function<ByteReader, T> reader;
  private final BiConsumer<T, ByteWriter> writer;
  private final ToLongFunction<T> size;

  /**
   * Creates an option and adds it to {@link #ALL}.
   *
   * @param fallback the default, which is not stored and so can never change
   * @param size roughly the bytes that a value takes in the log
   */
  private TaskOption(
      TaggedFields.Field field,
      T fallback,
      Function<ByteReader, T> reader,
      BiConsumer<T, ByteWriter> writer,
      ToLongFunction<T> size) {
    this.field = field;
    this.fallback = fallback;
    this.reader = reader;
    this.writer = writer;
    this.size = size;
    ALL.add(this);
  }

  private static <T> TaskOption<T> of(
      int tag,
      Feature feature,
      T fallback,
      Function<ByteReader, T> reader,
      BiConsumer<T, ByteWriter> writer) {
    return new TaskOption<>(
        FIELDS.field(tag, feature),
        fallback,
        reader,
        writer,
        value -> {
          ByteWriter out = new ByteWriter(16);
          writer.accept(value, out);
          return (long) out.size() + Bounds.TEXT_BYTES;
        });
  }

  private static TaskOption<Boolean> flag(int tag, Feature feature) {
    return of(tag, feature, false, _ -> true, (_, _) -> {});
  }

  private static TaskOption<Integer> number(int tag, Feature feature) {
    return of(tag, feature, 0, ByteReader::zigzagInt, (number, out) -> out.zigzag(number));
  }

  private static TaskOption<List<String>> texts(int tag, Feature feature) {
    return of(
        tag,
        feature,
        List.of(),
        ByteReader::strings,
        (texts, out) -> out.strings(texts, texts.size()));
  }

  /** The bytes that a task's options count toward the size of its job. */
  public static long bytes(TaskSpec task) {
    Map<TaskOption<?>, Object> all = stored(task);
    // Do not count the marks, or an upgrade could push a job over the size limit.
    return all.keySet().stream()
        .filter(option -> !MARKS.contains(option))
        .mapToLong(option -> option.sizeIn(all))
        .sum();
  }

  /** Whether release 0.5 could not store the task, as with the defaults of job file version 2. */
  static boolean needsLevel6(TaskSpec task) {
    return stored(task).keySet().stream()
        .filter(
            option ->
                !MARKS.contains(option)
                    && !List.of(FAIL_FAST, NEWER_REFERENCES, OPAQUE_ITEM).contains(option)
                    && !List.of(RULES, STRICT, SECRET_OUTPUTS, ALLOWS_MISSING_TABLE, CHECKPOINTS)
                        .contains(option))
        .anyMatch(option -> !option.field.feature().predatesLevel6());
  }

  static void write(TaskSpec task, ByteWriter out) {
    Map<TaskOption<?>, Object> all = stored(task);
    if (!all.isEmpty()) {
      TaggedFields block = new TaggedFields();
      all.keySet().forEach(option -> option.putIn(block, all));
      block.write(out);
    }
  }

  private static Map<TaskOption<?>, Object> stored(TaskSpec task) {
    Map<TaskOption<?>, Object> ofKind = ActionCodec.options(task.action());
    if (ofKind.isEmpty()) {
      return task.options();
    }
    Map<TaskOption<?>, Object> all = new TreeMap<>(task.options());
    all.putAll(ofKind);
    return all;
  }

  static Map<TaskOption<?>, Object> read(ByteReader in) {
    TaggedFields block = TaggedFields.read(in, FIELDS);
    Map<TaskOption<?>, Object> options = Map.of();
    for (TaskOption<?> option : block.isEmpty() ? List.<TaskOption<?>>of() : ALL) {
      options = option.readInto(options, block);
    }
    return options;
  }

  @SuppressWarnings("unchecked") // Only setIn adds values, each of its option's type.
  T valueIn(Map<TaskOption<?>, Object> options) {
    return options.isEmpty() ? fallback : (T) options.getOrDefault(this, fallback);
  }

  Map<TaskOption<?>, Object> setIn(Map<TaskOption<?>, Object> options, T value) {
    Map<TaskOption<?>, Object> changed = new TreeMap<>(options);
    // Rules must meet a map's entries in the same order before and after its encoding.
    changed.put(
        this,
        value instanceof Map<?, ?> map ? Collections.unmodifiableMap(new TreeMap<>(map)) : value);
    changed.remove(this, fallback);
    return changed;
  }

  private long sizeIn(Map<TaskOption<?>, Object> options) {
    return size.applyAsLong(valueIn(options));
  }

  private void putIn(TaggedFields block, Map<TaskOption<?>, Object> options) {
    block.put(field, out -> writer.accept(valueIn(options), out));
  }

  private Map<TaskOption<?>, Object> readInto(
      Map<TaskOption<?>, Object> options, TaggedFields block) {
    return block.get(field).map(in -> setIn(options, reader.apply(in))).orElse(options);
  }

  @Override
  public int compareTo(TaskOption<?> other) {
    return Integer.compare(field.tag(), other.field.tag());
  }

  @Override
  public String toString() {
    return "option " + field.tag();
  }
}
