package dev.signalbox.core.run;

import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.StoredValue;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.value.ResultFiles;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides which upstream artifacts each task of a run receives. */
public final class Artifacts {
  private static final Pattern OUTPUT_IN_SQL =
      Pattern.compile("'(tasks\\.[A-Za-z0-9_.-]+\\.[A-Za-z0-9_]+)'");

  private final Run run;
  private final Map<String, Artifact> found = new TreeMap<>();

  private final Map<Integer, Integer> depths = new TreeMap<>();

  private Artifacts(Run run) {
    this.run = run;
  }

  /** All artifacts upstream of the task in dependency order, ignoring {@code artifacts-from}. */
  public static List<Artifact> upstreamOf(Run run, int task) {
    Artifacts walk = new Artifacts(run);
    boolean mayHaveAny =
        run.spec().tasks().hasArtifacts()
            || walk.readsNameOfFile(run.taskSpec(task))
            || walk.readsResultFile(task);
    return mayHaveAny ? before(run, task) : List.of();
  }

  /** Like {@link #upstreamOf}, but also if the task would read none of them. */
  static List<Artifact> before(Run run, int task) {
    Artifacts walk = new Artifacts(run);
    walk.visitUpstream(List.of(task), false);
    return walk.found.values().stream().sorted(Comparator.comparingInt(Artifact::depth)).toList();
  }

  /** Maps each task's index to the length of the longest artifact chain up to and including it. */
  public static Map<Integer, Integer> depths(Run run) {
    Artifacts walk = new Artifacts(run);
    walk.visitUpstream(IntStream.range(0, run.tasks().size()).boxed().toList(), true);
    return walk.depths;
  }

  /** Artifacts arrive in the working directory, while assets keep their place above it. */
  static Optional<Warning> misplaced(Run run, int task) {
    TaskSpec reader = run.taskSpec(task);
    String directory = subdirectory(reader);
    if (directory.isEmpty()) {
      return Optional.empty();
    }
    return wantedBy(run, reader, upstreamOf(run, task)).stream()
        .map(artifact -> run.spec().indexOf(artifact.task()))
        .filter(writer -> writer >= 0 && subdirectory(run.taskSpec(writer)).isEmpty())
        .flatMap(writer -> run.taskSpec(writer).files().artifacts().stream())
        .filter(path -> (PathPattern.of(path) + "/").startsWith(directory + "/"))
        .findFirst()
        .map(
            path ->
                WarningCode.FILE_MISPLACED.of(
                    "the artifact %s arrives in the workdir, as %s/%1$s; give both tasks the same workdir"
                        .formatted(path, directory)));
  }

  private static String subdirectory(TaskSpec task) {
    String workspace = task.files().workspace();
    return workspace.isEmpty() ? "" : PathPattern.of(workspace).toString();
  }

  /** The upstream artifacts that the task's {@code artifacts-from} selects. */
  public static List<Artifact> wantedBy(Run run, TaskSpec task, List<Artifact> upstream) {
    List<String> sources = task.files().sources();
    if (sources == null || upstream.isEmpty()) {
      return withoutUnreadResults(run, task, upstream);
    }
    List<String> names = sources.stream().map(source -> task.sibling(source)).toList();
    TaskGroups groups = new TaskGroups(run.spec());
    return upstream.stream()
        .filter(
            artifact -> {
              int producer = run.spec().indexOf(artifact.task());
              // An artifact from an earlier run has no task in this run, so match it by name.
              return producer < 0
                  ? names.stream().anyMatch(name -> (artifact.task() + ".").startsWith(name + "."))
                  : groups.isPartOf(run.taskSpec(producer), names);
            })
        .toList();
  }

  /**
   * Drops result files that the task does not read, so that it need not download every upstream
   * table. Drops nothing if there are other artifacts, because a result's archive may also contain
   * changes to those.
   */
  private static List<Artifact> withoutUnreadResults(Run run, TaskSpec reader, List<Artifact> all) {
    if (all.isEmpty() || !all.stream().allMatch(each -> hasOnlyResults(run, each))) {
      return all;
    }
    Set<String> paths = new TreeSet<>(resultsReadBy(run, run.spec().indexOf(reader.name())));
    List<String> sources =
        outputsReadBy(reader).stream()
            .map(each -> reader.sibling(ValueNames.taskOf(each)) + ".")
            .toList();
    Predicate<Artifact> isRead =
        each -> {
          List<String> own = resultsOf(run, run.spec().indexOf(each.task()));
          return own.isEmpty()
              || own.stream().anyMatch(paths::contains)
              || sources.stream().anyMatch((each.task() + ".")::startsWith);
        };
    // Another reader of a result with paths may have changed the files there.
    Set<String> withPaths =
        all.stream()
            .filter(each -> hasPaths(run, run.spec().indexOf(each.task())) && isRead.test(each))
            .flatMap(each -> resultsOf(run, run.spec().indexOf(each.task())).stream())
            .collect(Collectors.toCollection(TreeSet::new));
    Predicate<Artifact> mayHaveChanges =
        each ->
            !withPaths.isEmpty()
                && resultsReadBy(run, run.spec().indexOf(each.task())).stream()
                    .anyMatch(withPaths::contains);
    return all.stream().filter(isRead.or(mayHaveChanges)).toList();
  }

  private static boolean hasPaths(Run run, int task) {
    return ResultFiles.namePaths(run.values(task).texts().getOrDefault(ResultFiles.PATTERNS, ""));
  }

  private static boolean hasOnlyResults(Run run, Artifact artifact) {
    int producer = run.spec().indexOf(artifact.task());
    if (producer < 0) {
      return false;
    }
    List<String> declared = run.taskSpec(producer).files().artifacts();
    return declared.isEmpty()
        ? !resultsOf(run, producer).isEmpty()
        : declared.stream().allMatch(path -> path.startsWith(ResultFiles.DIRECTORY));
  }

  private static List<String> resultsOf(Run run, int task) {
    return paths(run.values(task).texts().values().stream());
  }

  private static List<String> resultsReadBy(Run run, int task) {
    return paths(
        Stream.concat(
            run.resolver(task).values().texts().values().stream(),
            Stream.of(run.taskSpec(task).env().getOrDefault(FanOut.VARIABLE, ""))));
  }

  private static List<String> paths(Stream<String> texts) {
    return texts.flatMap(text -> ResultFiles.in(text).stream()).toList();
  }

  /** Iterates instead of recursing, because a dependency chain may be 10,000 tasks long. */
  private void visitUpstream(List<Integer> starts, boolean inclusive) {
    Set<Integer> opened = new TreeSet<>();
    Deque<Integer> stack = new ArrayDeque<>(starts);
    while (!stack.isEmpty()) {
      int task = stack.element();
      if (opened.add(task)) {
        needs(task).stream().filter(need -> !opened.contains(need)).forEach(stack::push);
      } else if (!depths.containsKey(stack.pop())) {
        depths.put(task, visit(task, inclusive || !starts.contains(task)));
      }
    }
  }

  private List<Integer> needs(int task) {
    return run.taskSpec(task).needs().stream().map(run.spec()::indexOf).toList();
  }

  private int visit(int task, boolean isUpstream) {
    int depth = needs(task).stream().mapToInt(n -> depths.getOrDefault(n, 0)).max().orElse(0);
    TaskSpec spec = run.taskSpec(task);
    for (Artifact each : inherited(spec)) {
      found.put(each.task(), each);
      depth = Math.max(depth, each.depth());
    }
    Optional<Blob> own = isUpstream ? run.artifacts(task) : Optional.empty();
    if (own.isPresent()) {
      found.put(spec.name(), new Artifact(spec.name(), ++depth, own.get()));
    }
    return depth;
  }

  /** The task's artifacts from earlier runs, plus those of the task that calls its nested job. */
  private List<Artifact> inherited(TaskSpec task) {
    List<Artifact> all = new ArrayList<>(task.files().inherited());
    int parent = task.parent().isEmpty() ? -1 : run.spec().indexOf(task.parent());
    if (parent >= 0) {
      all.addAll(inherited(run.taskSpec(parent)));
    }
    return all;
  }

  private boolean readsNameOfFile(TaskSpec reader) {
    return !reader.needs().isEmpty()
        && hasOwnDirectory(reader)
        && outputsReadBy(reader).stream()
            .map(reference -> run.spec().indexOf(reader.sibling(ValueNames.taskOf(reference))))
            .anyMatch(task -> task >= 0 && run.artifacts(task).isPresent());
  }

  private boolean readsResultFile(int task) {
    TaskSpec reader = run.taskSpec(task);
    // The path of an upstream task's result file can also arrive as a loop item or as a nested
    // job's parameter. So check such tasks even if they read no task outputs directly.
    boolean isPart = !reader.parent().isEmpty() || reader.env().containsKey(FanOut.VARIABLE);
    return (isPart || (!reader.needs().isEmpty() && !outputsReadBy(reader).isEmpty()))
        && !resultsReadBy(run, task).isEmpty();
  }

  /** The names of a task's outputs that a later task could use as a file name. */
  public static List<String> outputNames(Run run, int task) {
    TaskSpec producer = run.taskSpec(task);
    if (!hasOwnDirectory(producer)) {
      return List.of();
    }
    Set<String> names = new TreeSet<>();
    for (int dependent : run.spec().tasks().readers(task)) {
      TaskSpec reader = run.taskSpec(dependent);
      for (String reference : hasOwnDirectory(reader) ? outputsReadBy(reader) : Set.<String>of()) {
        if (reader.sibling(ValueNames.taskOf(reference)).equals(producer.name())) {
          names.add(reference.substring(reference.lastIndexOf('.') + 1));
        }
      }
    }
    return List.copyOf(names);
  }

  private static boolean hasOwnDirectory(TaskSpec task) {
    return task.workdir().isEmpty() && Engines.isProgram(task) && !Engines.isInContainer(task);
  }

  public static Set<String> outputsReadBy(TaskSpec reader) {
    Set<String> references = new TreeSet<>(References.of(reader));
    if (reader.action() instanceof Action.Database database
        && database.sql().text().contains("'tasks.")) {
      OUTPUT_IN_SQL
          .matcher(database.sql().text())
          .results()
          .forEach(each -> references.add(each.group(1)));
    }
    if (reader.get(TaskOption.EXPRESSIONS)) {
      References.inSql(reader).forEach(each -> references.add(each.path()));
    }
    references.removeIf(name -> !ValueNames.isOutput(name));
    return references;
  }

  /** What a task that accumulates artifacts has stored in its earlier repetitions. */
  public static Optional<Blob> accumulated(Run run, int task) {
    return run.taskSpec(task).get(TaskOption.ACCUMULATES)
        ? run.task(task).successes().reversed().stream().findFirst().map(Attempt::artifacts)
        : Optional.empty();
  }

  /** The archives of a task's attempts, without those that a later repetition includes. */
  public static List<Blob> stored(Run run, int task) {
    boolean accumulates = run.taskSpec(task).get(TaskOption.ACCUMULATES);
    List<Blob> all = new ArrayList<>(0);
    for (Attempt attempt : run.task(task).attempts()) {
      Blob archive = attempt.artifacts();
      if (archive != null) {
        if (accumulates && attempt.state() == AttemptState.SUCCEEDED) {
          all.clear();
        }
        all.add(archive);
      }
    }
    return all;
  }

  /** Visits every blob that the run refers to, possibly with duplicates. */
  public static void forEachBlob(Run run, Consumer<Blob> action) {
    Assets.forEach(run.spec(), assets -> assets.archive().ifPresent(action));
    Reuse reuse = run.submission().origin().reuse();
    if (reuse != null) {
      reuse
          .results()
          .values()
          .forEach(
              each -> {
                Optional.ofNullable(each.artifacts()).ifPresent(action);
                StoredValue.forEachBlob(each.values(), action);
              });
      reuse.forEachStoredBlob(action);
    }
    for (int task = 0; task < run.tasks().size(); task++) {
      run.taskSpec(task).files().inherited().forEach(each -> action.accept(each.archive()));
      stored(run, task).forEach(action);
      run.task(task).checkpoints().forEachBlob(action);
      run.task(task).attempts().forEach(each -> StoredValue.forEachBlob(each.values(), action));
      run.taskSpec(task).get(TaskOption.STORED_ITEM).forEach(item -> action.accept(item.list()));
    }
  }
}
