package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.report.DatasetReport;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The datasets that runs of one version of the job {@code name} have reported. */
public record ReportedUse(String name, int version, DatasetUse use, DatasetKind kind)
    implements DatasetRecord {
  static final int KIND = 4;
  static final int WITH_DATASET_KIND = 15;

  /** Adds a task's report to its job's. The first report of a version replaces the earlier ones. */
  public static void record(
      Step<? extends DatasetView> step, Run run, int task, DatasetReport report) {
    String job = TaskDatasets.job(run, task);
    int version = TaskDatasets.version(run, task);
    DatasetKind kind = run.taskSpec(task).get(TaskOption.DATASET_KIND);
    ReportedUse before =
        step.state()
            .datasets()
            .reportedBy(job)
            .orElse(new ReportedUse(job, 0, DatasetUse.NONE, kind));
    if (version > 0 && version >= before.version() && step.state().jobs().get(job).isPresent()) {
      DatasetUse both = before.use().and(report.use());
      boolean adds =
          version == before.version()
              && Math.max(both.reads().size(), both.produces().size()) <= DatasetUse.NAMES_MAX;
      DatasetKind shared =
          report.updates().isEmpty()
              ? before.kind()
              : Collections.min(List.of(before.kind(), kind));
      // A task that only reads says nothing about the kind of the replicas that are kept.
      boolean first =
          (!adds || before.use().produces().isEmpty())
              && !(report.updates().isEmpty() && step.state().recordingRules().knowsReplicas());
      DatasetUse kept = adds ? both : report.use().and(before.replicasIn(step.state(), run, task));
      DatasetUse use = kept.produces().size() > DatasetUse.NAMES_MAX ? report.use() : kept;
      ReportedUse after = new ReportedUse(job, version, use, first ? kind : shared);
      if (!after.equals(before)) {
        DatasetsChanged.store(step, after);
      }
    }
  }

  /** The replicas that the run still copies. They keep their producer even if that copy fails. */
  private DatasetUse replicasIn(DatasetView state, Run run, int task) {
    if (!state.recordingRules().knowsReplicas()) {
      return DatasetUse.NONE;
    }
    Set<String> copied =
        IntStream.range(0, run.tasks().size())
            .boxed()
            .flatMap(each -> ReplicaTasks.of(state, run, each).stream())
            .collect(Collectors.toCollection(TreeSet::new));
    return new DatasetUse(
        List.of(),
        use.produces().stream()
            .filter(dataset -> copied.contains(TaskDatasets.fullName(run, task, dataset)))
            .toList());
  }

  void write(ByteWriter out) {
    boolean plain = kind == DatasetKind.UNSET;
    use.write(out.u8(plain ? KIND : WITH_DATASET_KIND).string(name).varint(version));
    if (!plain) {
      out.u8(kind.ordinal());
    }
  }

  static ReportedUse read(ByteReader in, int format) {
    return new ReportedUse(
        in.string(),
        in.count(Integer.MAX_VALUE),
        DatasetUse.read(in),
        format == KIND ? DatasetKind.UNSET : in.oneOf(DatasetKind.values()));
  }
}
