package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskGraph;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What a run knows of the files that one of its tasks may meet (adr 61). Only that task uses it, so
 * these rules can change without a feature level.
 *
 * @param trigger the file that started the run, also for the tasks of nested jobs
 * @param watched the pattern that has found that file; empty if unknown
 * @param inTurn whether the task's files have arrived after all that earlier runs have loaded
 * @param loaded if the task moves files, what upstream loads have read
 * @param seen the same for upstream listings and copies
 * @param written the output {@link #WRITTEN} of each upstream task
 * @param wanted the names of the task's own lists that another task needs
 * @param resumes whether an earlier attempt or run may have done a part of the task's work
 * @param afterProgram whether a program, which can write any file, has run since an upstream load
 * @param afterReplace whether an upstream load replaces rows, so that its retry needs all files
 * @param timeoutMs the shorter timeout of the task and its run; 0 for none
 */
public record KnownFiles(
    ListedFile trigger,
    String watched,
    boolean inTurn,
    Reads loaded,
    Reads seen,
    List<String> written,
    List<String> wanted,
    boolean resumes,
    boolean afterProgram,
    boolean afterReplace,
    long timeoutMs) {
  /** The outputs {@link #FILES} and {@link #PATTERN} of some tasks. */
  public record Reads(List<String> lists, List<String> patterns) {
    public static final Reads NONE = new Reads(List.of(), List.of());

    public List<ListedFile> files() {
      return lists.stream()
          .flatMap(list -> ListedFile.in(list).orElse(List.of()).stream())
          .toList();
    }
  }

  /** Passes it to the task. */
  public static final String VARIABLE = "SIGNALBOX_KNOWN_FILES";

  public static final String FILES = "files";
  public static final String PATHS = "paths";

  /**
   * Starts the outputs that the API hides. A list has it unless a task refers to the list, because
   * a new output could take the place of another task's in a nested job.
   */
  public static final String HIDDEN = "_sb_known_";

  public static final String PATTERN = HIDDEN + "pattern";
  public static final String WRITTEN = "written";

  public static final int LIST_BYTES_MAX = 2_500_000;

  /** A list that no task needs must fit the outputs of a pod, and not fill the state. */
  private static final int UNWANTED_BYTES_MAX = 1_000;

  /** A relative path stays in the task's own directory. */
  private static final Pattern WRITES_FILE =
      Pattern.compile("(?i)\\b((?<!similar\\s)to\\s+('?[/$]|'\\w+://)|into\\s+outfile\\b)");

  /** Empty if the task has no locations. {@code watched} gives the pattern of the job's watcher. */
  public static Optional<KnownFiles> of(Run run, int task, Supplier<String> watched) {
    TaskSpec own = run.taskSpec(task);
    if (!hasLocations(own)) {
      return Optional.empty();
    }
    Values params = run.submission().values();
    ListedFile trigger =
        ListedFile.of(
            params.text("file").orElse(""), params.text(ValueNames.FILE_VERSION).orElse(""));
    boolean triggered = !trigger.version().isEmpty();
    var known =
        new KnownFiles(
            trigger,
            triggered ? watched.get() : "",
            isInTurn(run, own, triggered),
            new Reads(new ArrayList<>(), new ArrayList<>()),
            new Reads(new ArrayList<>(), new ArrayList<>()),
            new ArrayList<>(),
            wanted(run, task),
            isRetry(run) || run.task(task).attempts().size() > 1,
            moves(own) && loadBeforeProgram(run.spec().tasks(), task).isPresent(),
            moves(own)
                && run.spec().tasks().upstream(task).stream()
                    .mapToObj(run::taskSpec)
                    .anyMatch(KnownFiles::replaces),
            LongStream.of(own.timeoutMs(), run.spec().timeoutMs())
                .filter(ms -> ms > 0)
                .min()
                .orElse(0));
    addUpstream(run, task, known);
    return Optional.of(known);
  }

  private static boolean isRetry(Run run) {
    return run.submission().origin().retried() != null;
  }

  private static boolean isInTurn(Run run, TaskSpec own, boolean triggered) {
    RunLimits limits = run.spec().limits();
    if (triggered) {
      return !isRetry(run) && limits.atMost() == 1 && !limits.key().contains("${");
    }
    // A reference may select the files of an earlier day, and a loop has its own order.
    boolean earlier =
        (isRetry(run) || run.submission().cause() == Cause.BACKFILL)
            && Location.textsOf(own).getFirst().contains("${");
    return !earlier && !own.fanOut().isOfItem() && own.parent().isEmpty();
  }

  /** An upstream load after which a program can write files before the task starts. */
  public static Optional<TaskSpec> loadBeforeProgram(TaskGraph tasks, int task) {
    BitSet upstream = tasks.upstream(task);
    BitSet programs = new BitSet();
    upstream.stream().filter(at -> isProgram(tasks.get(at))).forEach(programs::set);
    return upstream.stream()
        .filter(at -> !programs.isEmpty() && loads(tasks.get(at)))
        .filter(
            at -> {
              BitSet later = (BitSet) programs.clone();
              later.andNot(tasks.upstream(at));
              return !later.isEmpty();
            })
        .mapToObj(tasks::get)
        .findFirst();
  }

  private static boolean isProgram(TaskSpec task) {
    return task.action() instanceof Action.Command
        || task.action() instanceof Action.Script
        || task.action() instanceof Action.PythonProgram
        || (task.action() instanceof Action.Sql sql && WRITES_FILE.matcher(sql.text()).find());
  }

  private static void addUpstream(Run run, int task, KnownFiles known) {
    TaskSpec own = run.taskSpec(task);
    Predicate<String> matters = mayName(own);
    BitSet upstream = run.spec().tasks().upstream(task);
    // A file that comes late is not lost if a later task takes the move's list, or if the run has
    // only waited for it.
    boolean passesOn = known.wanted.contains(WRITTEN);
    boolean afterLoad = moves(own) && upstream.stream().anyMatch(at -> loads(run.taskSpec(at)));
    upstream.stream()
        .filter(at -> hasLocations(run.taskSpec(at)) && !run.taskSpec(at).standsForOthers())
        .filter(at -> run.task(at).state() == TaskState.SUCCEEDED)
        .forEach(
            at -> {
              Values outputs = run.values(at);
              outputs
                  .text(HIDDEN + WRITTEN)
                  .or(() -> outputs.text(WRITTEN))
                  .filter(matters)
                  .ifPresent(known.written::add);
              // A long listing is a blob, which the server cannot read here.
              String list =
                  outputs
                      .text(HIDDEN + FILES)
                      .or(() -> outputs.text(FILES))
                      .or(() -> outputs.text(PATHS).filter(_ -> afterLoad))
                      .orElse("");
              if (moves(own) && list.startsWith("[") && (!passesOn || loads(run.taskSpec(at)))) {
                Reads reads = loads(run.taskSpec(at)) ? known.loaded : known.seen;
                Optional.of(list).filter(matters).ifPresent(reads.lists::add);
                outputs.text(PATTERN).ifPresent(reads.patterns::add);
              } else if (moves(own)
                  && loads(run.taskSpec(at))
                  && (isRetry(run) || run.taskSpec(at).container().isNone())) {
                // The load is from release 0.6, which kept no list.
                known.seen.patterns.add(Location.textsOf(run.taskSpec(at)).getFirst());
              }
            });
  }

  /** Tests a list, so that a loop's item with one file does not get the lists of all others. */
  private static Predicate<String> mayName(TaskSpec task) {
    if (!task.fanOut().isOfItem()) {
      return _ -> true;
    }
    List<String> names = new ArrayList<>();
    for (String text : Location.textsOf(task)) {
      if (text.matches("(?s).*[*?\\[{].*")) {
        return _ -> true;
      }
      // Only the last name is spelled alike in all forms of a path.
      String json = JsonArray.quoted(text.substring(text.lastIndexOf('/', text.length() - 2) + 1));
      if (text.length() > 1) {
        names.add(json.substring(1, json.length() - 1));
      }
    }
    return list -> names.stream().anyMatch(list::contains);
  }

  static boolean hasLocations(TaskSpec task) {
    return Location.textsOf(task).stream().anyMatch(text -> text.length() > 1);
  }

  private static boolean moves(TaskSpec task) {
    return task.action() instanceof Action.Extension own && own.removesFiles();
  }

  private static boolean loads(TaskSpec task) {
    return task.action() instanceof Action.Copy copy && copy.target().loads();
  }

  private static boolean replaces(TaskSpec task) {
    return task.action() instanceof Action.Copy copy
        && copy.target().loads()
        && (copy.target().mode() == CopySpec.Mode.REPLACE
            || copy.target().mode() == CopySpec.Mode.WINDOW);
  }

  private static List<String> wanted(Run run, int task) {
    TaskSpec own = run.taskSpec(task);
    List<String> names = new ArrayList<>();
    Stream.of(FILES, WRITTEN).filter(name -> isRead(run, task, name)).forEach(names::add);
    // The tasks of a nested job are not in the run until it starts.
    if (!moves(own)
        && own.container().isNone()
        && run.spec().tasks().stream()
            .anyMatch(each -> moves(each) || each.action() instanceof Action.NestedJob)) {
      names.add(HIDDEN + FILES);
    }
    return names;
  }

  /** Whether a task refers to the output, directly or through a loop, or its job exports it. */
  private static boolean isRead(Run run, int task, String output) {
    return IntStream.of(task, run.spec().indexOf(run.taskSpec(task).fanOut().of()))
        .filter(at -> at >= 0)
        .anyMatch(
            at ->
                run.taskSpec(at).get(TaskOption.EXPORTS).containsValue(output)
                    || run.spec().tasks().readers(at).stream()
                        .flatMap(reader -> Artifacts.outputsReadBy(run.taskSpec(reader)).stream())
                        .map(name -> name + ".")
                        .anyMatch(
                            name -> name.contains(ownName(run.taskSpec(at)) + "." + output + ".")));
  }

  /** The name by which the tasks of its own job refer to a task, with a dot before it. */
  private static String ownName(TaskSpec task) {
    return task.parent().isEmpty()
        ? "." + task.name()
        : task.name().substring(task.parent().length());
  }

  /** Whether another task needs this list. */
  public boolean wants(String list) {
    return wanted.contains(list) || wanted.contains(HIDDEN + list);
  }

  /** The output for one of the task's lists. Empty if it is too long, or needless. */
  public Map<String, String> output(String name, List<ListedFile> files) {
    String json = files.stream().map(ListedFile::json).collect(Collectors.joining(",", "[", "]"));
    boolean remote = files.stream().anyMatch(file -> Location.parse(file.location()).isRemote());
    int limit =
        wants(name) ? LIST_BYTES_MAX : (remote && name.equals(WRITTEN)) ? UNWANTED_BYTES_MAX : 0;
    boolean needless = !remote && !files.isEmpty() && !wanted.contains(name);
    return (needless || Bounds.bytes(json) > limit)
        ? Map.of()
        : Map.of(wanted.contains(name) ? name : HIDDEN + name, json);
  }

  public String encode() {
    ByteWriter out = new ByteWriter(256).string(trigger.location()).string(trigger.version());
    out.string(watched).bool(inTurn);
    List.of(loaded.lists, loaded.patterns, seen.lists, seen.patterns, written, wanted)
        .forEach(list -> out.strings(list, list.size()));
    out.bool(resumes).bool(afterProgram).bool(afterReplace).varint(timeoutMs);
    return Base64.getEncoder().encodeToString(out.toByteArray());
  }

  /** An older server sends nothing. Then the task's parameters, after this prefix, must do. */
  public static KnownFiles in(
      Map<String, String> variables, Map<String, String> params, String at) {
    String text = variables.get(VARIABLE);
    if (text == null) {
      ListedFile trigger =
          ListedFile.of(
              params.getOrDefault(at + "file", ""),
              params.getOrDefault(at + ValueNames.FILE_VERSION, ""));
      return new KnownFiles(
          trigger, "", false, Reads.NONE, Reads.NONE, List.of(), List.of(), false, false, false, 0);
    }
    ByteReader in = new ByteReader(Base64.getDecoder().decode(text));
    return new KnownFiles(
        ListedFile.of(in.string(), in.string()),
        in.string(),
        in.bool(),
        new Reads(in.strings(), in.strings()),
        new Reads(in.strings(), in.strings()),
        in.strings(),
        in.strings(),
        in.bool(),
        in.bool(),
        in.bool(),
        in.varint());
  }
}
