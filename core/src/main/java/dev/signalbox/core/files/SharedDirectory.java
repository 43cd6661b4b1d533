package dev.signalbox.core.files;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.value.Values;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Describes a persistent working directory, which other tasks and runs may also write to. The
 * worker uses this to ensure that a task sees the same files as it would on a machine of its own.
 *
 * @param assetsIn the job file's directory, if the task runs where its assets (the files submitted
 *     with the job) were read from; else empty
 * @param assetsListed whether the job file names its assets by path, so that a missing file must
 *     have been deleted. Assets whose content is in the job file never existed on disk.
 * @param sequential whether the run is one chain of tasks, so that no tasks run in parallel
 * @param rivals parallel tasks that may overwrite an artifact which this task receives
 */
public record SharedDirectory(
    String assetsIn,
    boolean assetsListed,
    boolean sequential,
    List<Rival> rivals,
    List<ReusedFiles> reused) {
  public static final SharedDirectory NONE = new SharedDirectory("", false, List.of());

  /**
   * A parallel {@code task} that declares the same output path as the upstream task {@code
   * producer}, and so may overwrite its files.
   *
   * @param sameJob whether both are the same task in different calls of nested jobs, so that they
   *     also write the same file names within a directory
   */
  public record Rival(String pattern, String producer, String task, boolean sameJob) {}

  public SharedDirectory {
    rivals = List.copyOf(rivals);
    reused = List.copyOf(reused);
  }

  public SharedDirectory(String assetsIn, boolean sequential, List<Rival> rivals) {
    this(assetsIn, false, sequential, rivals, List.of());
  }

  SharedDirectory withReused(List<ReusedFiles> files) {
    return new SharedDirectory(assetsIn, assetsListed, sequential, rivals, files);
  }

  /** {@code inputs} are the artifacts that the task reads in place. */
  static SharedDirectory of(
      Run run,
      int task,
      List<Artifact> inputs,
      JobRegistry jobs,
      Predicate<JobVersion> listsAssets) {
    Optional<JobVersion> version = versionWithOriginals(run, task, jobs);
    String assetsIn = version.map(JobVersion::directory).orElse("");
    boolean listed = version.filter(listsAssets).isPresent();
    if (inputs.isEmpty()) {
      return new SharedDirectory(assetsIn, listed, false, List.of(), List.of());
    }
    Map<String, TaskSpec> producers = new TreeMap<>();
    for (Artifact input : inputs) {
      TaskSpec producer = run.taskSpec(run.spec().indexOf(input.task()));
      producer.files().artifacts().stream()
          .filter(pattern -> !pattern.contains("${"))
          .forEach(pattern -> producers.put(PathPattern.of(pattern).toString(), producer));
    }
    BitSet ordered = run.spec().tasks().downstream(task);
    ordered.or(run.spec().tasks().upstream(task));
    ordered.set(task);
    Map<String, Rival> rivals = new TreeMap<>();
    for (int other = ordered.nextClearBit(0);
        other < run.tasks().size();
        other = ordered.nextClearBit(other + 1)) {
      TaskSpec spec = run.taskSpec(other);
      for (String written :
          writesBeside(run, other, task) ? spec.files().artifacts() : List.<String>of()) {
        String pattern = PathPattern.of(written).toString();
        TaskSpec producer = producers.get(pattern);
        if (producer != null) {
          boolean sameJob =
              !spec.parent().equals(producer.parent()) && ownName(spec).equals(ownName(producer));
          rivals.merge(
              pattern,
              new Rival(pattern, producer.name(), spec.name(), sameJob),
              (first, next) -> first.sameJob() ? first : next);
        }
      }
    }
    boolean sequential =
        ordered.cardinality() == run.tasks().size()
            && IntStream.range(0, run.tasks().size()).noneMatch(each -> branches(run, each));
    return new SharedDirectory(
        assetsIn, listed, sequential, List.copyOf(rivals.values()), List.of());
  }

  private static boolean branches(Run run, int task) {
    return run.taskSpec(task).needs().size() > 1 || run.spec().tasks().dependents(task).size() > 1;
  }

  private static String ownName(TaskSpec task) {
    return task.parent().isEmpty()
        ? task.name()
        : task.name().substring(task.parent().length() + 1);
  }

  /** Whether the other task has run in the task's directory, or is certain to. */
  private static boolean writesBeside(Run run, int other, int task) {
    TaskSpec spec = run.taskSpec(other);
    Task now = run.task(other);
    boolean runs =
        now.attempts().isEmpty()
            ? !now.state().terminal()
                && spec.when().equals(Trigger.SUCCESS)
                && Reuse.resultOf(run, other).isEmpty()
            : now.last().map(Attempt::worker).equals(run.task(task).last().map(Attempt::worker));
    return runs
        && spec.workdir().equals(run.taskSpec(task).workdir())
        && !Engines.isInContainer(spec);
  }

  /** The registered job version, if the task runs in the directory that its assets came from. */
  private static Optional<JobVersion> versionWithOriginals(Run run, int task, JobRegistry jobs) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.workdir().isEmpty() || run.assets(task).isNone() || Engines.isInContainer(spec)) {
      return Optional.empty();
    }
    Action.NestedJob job =
        run.registeredJobOf(task)
            .orElseGet(
                () ->
                    new Action.NestedJob(
                        run.spec().name(),
                        Values.NONE,
                        run.submission().origin().version(),
                        Assets.NONE));
    return jobs.get(job.name())
        .filter(_ -> job.begun())
        .map(registered -> registered.version(job.version()).orElse(registered.latest()))
        .filter(version -> !version.directory().isEmpty())
        .filter(version -> (spec.workdir() + "/").startsWith(version.directory() + "/"));
  }

  void write(ByteWriter out) {
    out.string(assetsIn).bool(sequential).varint(rivals.size());
    rivals.forEach(
        each ->
            out.string(each.pattern())
                .string(each.producer())
                .string(each.task())
                .bool(each.sameJob()));
    out.list(reused, ReusedFiles::write);
    // This field comes last for compatibility: release 0.4.0 neither reads nor writes it.
    out.bool(assetsListed);
  }

  static SharedDirectory read(ByteReader in) {
    String assetsIn = in.string();
    boolean sequential = in.bool();
    List<Rival> rivals =
        in.list(from -> new Rival(from.string(), from.string(), from.string(), from.bool()));
    List<ReusedFiles> reused = in.list(ReusedFiles::read);
    boolean assetsListed = in.remaining() > 0 && in.bool();
    return new SharedDirectory(assetsIn, assetsListed, sequential, rivals, reused);
  }
}
