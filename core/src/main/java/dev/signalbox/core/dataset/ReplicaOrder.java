package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.text.JsonArray;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a replication needs to know of the cluster.
 *
 * @param owner the job, and the task or its loop
 * @param source the data source as the job names it, with the job's namespace
 * @param recorded the last {@link ReplicaFacts#SEQUENCE} that the replica's dataset has; 0 for none
 * @param listed the names and patterns from which the task's loop got its tables; else empty
 * @param feedsLoop whether the task lists tables for a loop that replicates them
 */
public record ReplicaOrder(
    String owner, String source, long recorded, List<String> listed, boolean feedsLoop) {
  public static final String VARIABLE = "SIGNALBOX_REPLICA";

  /** What an ad hoc run has recorded. It leaves its changes for the registered job to report. */
  public static final long AD_HOC = -1;

  /** Below feature level 7, a replication knows nothing of its run. */
  public static final ReplicaOrder NONE = new ReplicaOrder("", "", 0, List.of(), false);

  public static Optional<ReplicaOrder> of(DatasetFacts state, Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (Replication.of(spec).tables().isEmpty() || !state.recordingRules().knowsReplicas()) {
      return Optional.empty();
    }
    String job = TaskDatasets.job(run, task);
    String name = spec.fanOut().isOfItem() ? spec.fanOut().of() : spec.name();
    long recorded =
        ReplicaFacts.dataset(spec)
            .flatMap(own -> state.datasets().get(TaskDatasets.fullName(run, task, own)))
            .stream()
            .flatMap(dataset -> dataset.updates().reversed().stream())
            .flatMap(update -> ReplicaFacts.field(update.content(), ReplicaFacts.SEQUENCE).stream())
            .filter(text -> text.matches("[0-9]{1,18}"))
            .mapToLong(Long::parseLong)
            .findFirst()
            .orElse(ReplicaFacts.dataset(spec).isEmpty() ? AD_HOC : 0);
    List<String> listed =
        spec.needs().stream()
            .map(need -> Replication.of(run.taskSpec(run.spec().indexOf(need))))
            .filter(each -> each.lists() && spec.fanOut().isOfItem())
            .flatMap(each -> each.tables().stream())
            .toList();
    boolean feedsLoop =
        Replication.of(spec).lists()
            && run.spec().tasks().stream()
                .anyMatch(
                    other ->
                        other.fanOut().isDue()
                            && other.needs().contains(name)
                            && Replication.of(other).copies());
    // A URL can hold a password.
    String source =
        Hashes.sha256Hex(
            (FullName.namespace(job) + " " + Datasource.of(spec)).getBytes(StandardCharsets.UTF_8));
    return Optional.of(new ReplicaOrder(job + " " + name, source, recorded, listed, feedsLoop));
  }

  public String encode() {
    return JsonArray.of(
        Stream.concat(
                Stream.of(owner, source, Long.toString(recorded), Boolean.toString(feedsLoop)),
                listed.stream())
            .toList());
  }

  public static ReplicaOrder in(Map<String, String> settings) {
    return Optional.ofNullable(settings.get(VARIABLE))
        .flatMap(JsonArray::items)
        .map(
            items ->
                new ReplicaOrder(
                    items.get(0),
                    items.get(1),
                    Long.parseLong(items.get(2)),
                    items.subList(4, items.size()),
                    Boolean.parseBoolean(items.get(3))))
        .orElse(NONE);
  }
}
