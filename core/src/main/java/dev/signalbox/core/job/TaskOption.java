package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Extensions;
import dev.signalbox.core.level.Feature;
import java.util.ArrayList;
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
  private static final Extensions.Schema FIELDS = new Extensions.Schema();

  /** Each option adds itself while this class is loaded. */
  private static final List<TaskOption<?>> ALL = new ArrayList<>();

  public static final TaskOption<FileSpec> FILES =
      new TaskOption<>(
          FIELDS.field(1, Feature.FILES),
          FileSpec.NONE,
          FileSpec::read,
          FileSpec::write,
          FileSpec::bytes);

  /**
   * Its references may have fields, defaults and filters. In other tasks those are literal text.
   */
  public static final TaskOption<Boolean> EXPRESSIONS = flag(2, Feature.EXPRESSIONS);

  /** The upstream tasks whose outputs its expressions read, as its own job names them. */
  public static final TaskOption<List<String>> READS = texts(3, Feature.EXPRESSIONS);

  /** The item of a loop's task that has expressions, as a list of one. */
  public static final TaskOption<List<String>> ITEM = texts(4, Feature.EXPRESSIONS);

  /** Its failure does not fail the run. */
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

  /** The set-up tasks that it cleans up after, as its own job names them. */
  public static final TaskOption<List<String>> TEARS_DOWN = texts(9, Feature.CONTROL_FLOW);

  /** Stored for a kind of {@link Action}; see {@link ActionCodec}. */
  static final TaskOption<Boolean> DETACHED = flag(10, Feature.CONTROL_FLOW);

  public static final TaskOption<PoolUse> POOL =
      of(11, Feature.POOLS, PoolUse.NONE, PoolUse::read, PoolUse::write);

  /** Added to the priority of its run. */
  public static final TaskOption<Integer> PRIORITY = number(12, Feature.POOLS);

  /** How many tasks of its job may run at a time in one run; 0 is any number. */
  public static final TaskOption<Integer> JOB_AT_MOST = number(13, Feature.POOLS);

  /** Stored for a kind of {@link Action}; see {@link ActionCodec}. */
  static final TaskOption<ApprovalForm> APPROVAL =
      of(14, Feature.APPROVALS, ApprovalForm.NONE, ApprovalForm::read, ApprovalForm::write);

  /** The outputs that are stored for later runs, with their initial values. */
  public static final TaskOption<Map<String, String>> STATE =
      of(15, Feature.TASK_STATE, Map.of(), ByteReader::map, (state, out) -> out.map(state));

  /** The items of its loop are typed, so one that is a list or an object is not text. */
  public static final TaskOption<Boolean> TYPED_ITEMS = flag(16, Feature.EXPRESSIONS);

  /** The data source whose URL a task that is not SQL gets; empty for none. */
  public static final TaskOption<String> DATASOURCE =
      of(17, Feature.ENVIRONMENTS, "", ByteReader::string, (name, out) -> out.string(name));

  /** Stored for a kind of {@link Action}; see {@link ActionCodec}. */
  static final TaskOption<Boolean> PYTHON = flag(18, Feature.PYTHON_TASKS);

  /** Stored for a kind of {@link Action}; see {@link ActionCodec}. */
  static final TaskOption<CopySpec> COPY =
      of(19, Feature.COPYING, CopySpec.NONE, CopySpec::read, CopySpec::write);

  /** Its {@code reads} and {@code produces}. */
  public static final TaskOption<DatasetUse> DATASETS =
      of(20, Feature.DATASETS, DatasetUse.NONE, DatasetUse::read, DatasetUse::write);

  /** The tables that were found in its SQL when its job was registered. */
  public static final TaskOption<DatasetUse> TABLES =
      of(21, Feature.DATASETS, DatasetUse.NONE, DatasetUse::read, DatasetUse::write);

  /**
   * Of a registered dbt task: its data source before variables are replaced, which names its
   * tables.
   */
  public static final TaskOption<String> TABLE_SOURCE =
      of(22, Feature.DATASETS, "", ByteReader::string, (source, out) -> out.string(source));

  /** It does not get its job's assets, so its image needs no tools to unpack them. */
  public static final TaskOption<Boolean> NO_ASSETS = flag(23, Feature.CONTROL_FLOW);

  /** See {@link ListLoopCodec}. */
  static final TaskOption<List<String>> LIST_LOOP = texts(24, Feature.TYPED_VALUES);

  /** Its item is a JSON string, although it looks like another JSON value. */
  public static final TaskOption<Boolean> TEXT_ITEM = flag(25, Feature.TYPED_VALUES);

  /** A text with parameters. Runs for which it differs have separate state. */
  public static final TaskOption<String> STATE_KEY =
      of(26, Feature.STATE_KEYS, "", ByteReader::string, (key, out) -> out.string(key));

  /** Its name in an earlier version of its job; empty for none. */
  public static final TaskOption<String> RENAMED_FROM =
      of(27, Feature.RENAMES, "", ByteReader::string, (name, out) -> out.string(name));

  /** The descriptions of datasets that it produces. */
  public static final TaskOption<Map<String, String>> DESCRIPTIONS =
      of(28, Feature.CHECKS, Map.of(), ByteReader::map, (texts, out) -> out.map(texts));

  /** The events that it may send. */
  public static final TaskOption<List<String>> SENDS = texts(29, Feature.TASK_EVENTS);

  /** How to read the file that it loads. */
  public static final TaskOption<FileFormat> FILE_FORMAT =
      of(30, Feature.FILE_FORMATS, FileFormat.NONE, FileFormat::read, FileFormat::write);

  /** Of a command or a script: the file with its Python dependencies; empty for none. */
  public static final TaskOption<String> REQUIREMENTS =
      of(31, Feature.REQUIREMENTS, "", ByteReader::string, (file, out) -> out.string(file));

  /** The variables that each attempt gets with their current values. */
  public static final TaskOption<List<String>> READS_VARS = texts(32, Feature.TASK_VARIABLES);

  /** The variables that it may set. */
  public static final TaskOption<List<String>> SETS_VARS = texts(33, Feature.TASK_VARIABLES);

  /** Later tasks also get the artifacts of its last attempt if that has exited with an error. */
  public static final TaskOption<Boolean> ARTIFACTS_ALWAYS = flag(34, Feature.FAILURE_ARTIFACTS);

  /** What each attempt requests, and is limited to. A run's tasks include the policy's defaults. */
  public static final TaskOption<Resources> RESOURCES =
      of(35, Feature.RESOURCES, Resources.NONE, Resources::read, Resources::write);

  /** The bytes up to which its memory doubles after each attempt that ran out of it; 0 for none. */
  public static final TaskOption<Long> MEMORY_MAX =
      of(36, Feature.RESOURCES, 0L, ByteReader::varint, (bytes, out) -> out.varint(bytes));

  /** The name of its pod's template; empty for the worker's default. */
  public static final TaskOption<String> POD_TEMPLATE =
      of(37, Feature.POD_TEMPLATES, "", ByteReader::string, (name, out) -> out.string(name));

  public static final TaskOption<Identity> IDENTITY =
      of(38, Feature.IDENTITY, Identity.NONE, Identity::read, Identity::write);

  /** Its job's {@code rules} key. Read it with {@link JobRules#of}. */
  public static final TaskOption<JobRules> RULES =
      of(
          39,
          Feature.JOB_RULES,
          JobRules.UNSET,
          in -> in.oneOf(JobRules.values()),
          (rules, out) -> out.u8(rules.ordinal()));

  /** Its job or run was created below level 5, so it has the rules of 0.4 by default. */
  public static final TaskOption<Boolean> PREDATES_LEVEL_5 = flag(40, Feature.JOB_RULES);

  private final Extensions.Field field;
  private final T fallback;
  private final Function<ByteReader, T> reader;
  private final BiConsumer<T, ByteWriter> writer;
  private final ToLongFunction<T> size;

  /**
   * @param fallback the default, which is not stored and so can never change
   * @param size roughly the bytes that a value takes in the log
   */
  private TaskOption(
      Extensions.Field field,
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

  /** What a task's options count toward the size of its job. */
  public static long bytes(TaskSpec task) {
    Map<TaskOption<?>, Object> all = stored(task);
    // An upgrade must not push a job over the limit.
    return all.keySet().stream()
        .filter(option -> !option.equals(PREDATES_LEVEL_5))
        .mapToLong(option -> option.sizeIn(all))
        .sum();
  }

  static void write(TaskSpec task, ByteWriter out) {
    Map<TaskOption<?>, Object> all = stored(task);
    if (!all.isEmpty()) {
      Extensions block = new Extensions();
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
    Extensions block = Extensions.read(in, FIELDS);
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
    changed.put(this, value);
    changed.remove(this, fallback);
    return changed;
  }

  private long sizeIn(Map<TaskOption<?>, Object> options) {
    return size.applyAsLong(valueIn(options));
  }

  private void putIn(Extensions block, Map<TaskOption<?>, Object> options) {
    block.put(field, out -> writer.accept(valueIn(options), out));
  }

  private Map<TaskOption<?>, Object> readInto(
      Map<TaskOption<?>, Object> options, Extensions block) {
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
