package dev.signalbox.core.files;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.validation.Engines;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells a worker which files to fetch before a task and to collect after it. Artifacts are the
 * files that tasks pass to each other.
 *
 * @param inputs the artifacts that the task receives; a later one may overwrite an earlier one
 * @param inPlace whether all inputs were written in the task's own directory on its own worker
 * @param upstream all upstream tasks with artifacts, whether or not this task receives them
 * @param outputNames the task outputs that later tasks read; if such an output's value names a
 *     file, that file becomes an artifact
 */
public record FilePlan(
    List<Artifact> inputs,
    boolean inPlace,
    List<String> upstream,
    List<String> outputNames,
    SharedDirectory shared) {
  public static final FilePlan NONE =
      new FilePlan(List.of(), false, List.of(), List.of(), SharedDirectory.NONE);

  public FilePlan {
    inputs = List.copyOf(inputs);
    upstream = List.copyOf(upstream);
    outputNames = List.copyOf(outputNames);
  }

  /** Plans the next attempt. {@code listsAssets} tests if a job file names assets by path. */
  public static FilePlan of(
      Run run, int task, JobRegistry jobs, Predicate<JobVersion> listsAssets) {
    TaskSpec spec = run.taskSpec(task);
    if (!Engines.isProgram(spec)) {
      return NONE;
    }
    List<Artifact> all = Artifacts.upstreamOf(run, task);
    List<Artifact> inputs = Artifacts.wantedBy(run, spec, all);
    boolean inPlace =
        !inputs.isEmpty() && inputs.stream().allMatch(each -> isInPlace(run, task, each));
    // A persistent directory still has the files of earlier repetitions.
    List<Artifact> own =
        Artifacts.accumulated(run, task)
            .filter(_ -> spec.workdir().isEmpty() || Engines.isInContainer(spec))
            .map(archive -> new Artifact(spec.name(), all.size() + 1, archive))
            .stream()
            .toList();
    return new FilePlan(
        Stream.concat(inputs.stream(), own.stream()).toList(),
        inPlace,
        Stream.concat(all.stream(), own.stream()).map(Artifact::task).toList(),
        Artifacts.outputNames(run, task),
        SharedDirectory.of(run, task, inPlace ? inputs : List.of(), jobs, listsAssets)
            .withReused(ReusedFiles.of(run, task, inputs)));
  }

  private static boolean isInPlace(Run run, int task, Artifact artifact) {
    int producer = run.spec().indexOf(artifact.task());
    TaskSpec spec = run.taskSpec(task);
    return producer >= 0
        && !spec.workdir().isEmpty()
        && spec.workdir().equals(run.taskSpec(producer).workdir())
        && !Engines.isInContainer(spec)
        && !Engines.isInContainer(run.taskSpec(producer))
        && run.task(task)
            .last()
            .map(Attempt::worker)
            .equals(run.task(producer).last().map(Attempt::worker));
  }

  /** Encodes the plan. The result is empty for {@link #NONE}. */
  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(64);
    if (!equals(NONE)) {
      Artifact.write(inputs, out);
      out.bool(inPlace).strings(upstream, upstream.size()).strings(outputNames, outputNames.size());
      // This field comes last for compatibility: release 0.3.0 neither reads nor writes it.
      shared.write(out);
    }
    return out.toByteArray();
  }

  public static FilePlan fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return bytes.length == 0
        ? NONE
        : new FilePlan(
            Artifact.read(in),
            in.bool(),
            in.strings(),
            in.strings(),
            in.remaining() == 0 ? SharedDirectory.NONE : SharedDirectory.read(in));
  }
}
