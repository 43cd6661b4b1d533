package dev.signalbox.core.registry;

import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A relation between a registered job and a dataset, both by their full names.
 *
 * @param task empty if the relation is the whole job's, or was reported at run time
 * @param declared false for a table that was found in SQL, or a dataset that was reported at run
 *     time
 */
public record DatasetEdge(String job, String task, String dataset, Kind kind, boolean declared) {
  /** How the job uses the dataset, named after the job file key that declares it. */
  public enum Kind {
    PRODUCES,
    READS,
    ON,
    AFTER,
    WAIT_FOR,
    FRESHNESS;

    /** Whether the job does not proceed without the dataset's updates. */
    public boolean waits() {
      return this == ON || this == AFTER || this == WAIT_FOR;
    }
  }

  public static List<DatasetEdge> of(JobSpec job) {
    List<DatasetEdge> edges = new ArrayList<>();
    for (TaskSpec task : job.tasks()) {
      // The tasks of an inline job exist only in runs, so the calling task stands for them.
      task.inlineJob().stream()
          .flatMap(inline -> of(inline.as(job.name(), job.queue(), 0)).stream())
          .map(
              edge ->
                  new DatasetEdge(edge.job, task.name(), edge.dataset, edge.kind, edge.declared))
          .distinct()
          .forEach(edges::add);
      edges.addAll(of(job.name(), task.name(), task.get(TaskOption.DATASETS), true));
      edges.addAll(of(job.name(), task.name(), task.get(TaskOption.TABLES), false));
      DatasetUse.awaitedBy(task)
          .ifPresent(
              name ->
                  edges.add(
                      new DatasetEdge(
                          job.name(),
                          task.name(),
                          FullName.in(FullName.namespace(job.name()), name),
                          Kind.WAIT_FOR,
                          true)));
    }
    return List.copyOf(edges);
  }

  public static List<DatasetEdge> of(String job, String task, DatasetUse use, boolean declared) {
    if (use.isNone()) {
      return List.of();
    }
    String namespace = FullName.namespace(job);
    return Stream.concat(
            use.produces().stream()
                .map(
                    name ->
                        new DatasetEdge(
                            job, task, FullName.in(namespace, name), Kind.PRODUCES, declared)),
            use.reads().stream()
                .map(
                    name ->
                        new DatasetEdge(
                            job, task, FullName.in(namespace, name), Kind.READS, declared)))
        .toList();
  }

  /** The datasets in a job's {@code on}, {@code after} and {@code freshness} keys. */
  public static List<DatasetEdge> of(String job, JobDatasets keys) {
    if (keys.equals(JobDatasets.NONE)) {
      return List.of();
    }
    List<DatasetEdge> edges = new ArrayList<>();
    keys.trigger()
        .datasets()
        .forEach(name -> edges.add(new DatasetEdge(job, "", name, Kind.ON, true)));
    keys.after().forEach(name -> edges.add(new DatasetEdge(job, "", name, Kind.AFTER, true)));
    keys.freshness()
        .forEach(
            limit -> edges.add(new DatasetEdge(job, "", limit.dataset(), Kind.FRESHNESS, true)));
    return edges;
  }
}
