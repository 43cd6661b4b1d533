package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.NodeDetails;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.ChildTask;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.rows.output.WholeLines;
import dev.signalbox.server.service.common.ChildMessages;
import dev.signalbox.server.store.output.OutputSource;
import dev.signalbox.server.store.output.OutputSource.Located;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads a dbt node's details from the task's log. They are too large for the Raft state. */
record ChildDetails(OutputSource output, Run run, ChildTasks.Found found) {
  private static final int SLICE_BYTES = 1024 * 1024;

  private static final int CHECKS_MAX = 200;

  NodeDetails message() {
    TaskSpec task = run.taskSpec(found.task());
    // The dbt task writes node details to its log only when it ends, so do not read it earlier.
    boolean ended = run.task(found.task()).attempts().get(attempt() - 1).state().terminal();
    Map<String, StringBuilder> details = ended ? read() : Map.of();
    Function<String, String> text =
        kind -> details.getOrDefault(kind, new StringBuilder()).toString();
    var node =
        NodeDetails.newBuilder()
            .setSql(text.apply("sql"))
            .setDescription(text.apply("description"));
    String source = Datasource.of(task);
    if (!Datasource.isUrl(source) && !source.contains("${")) {
      node.setDatasource(source);
    }
    if (!task.get(TaskOption.TABLE_SOURCE).isEmpty() && !text.apply("table").isEmpty()) {
      TableDataset.name(task.get(TaskOption.TABLE_SOURCE), text.apply("table"))
          .map(name -> TaskDatasets.fullName(run, found.task(), name))
          .ifPresent(node::setDataset);
    }
    Optional<String> subject = Optional.of(found.child().name());
    ChildMessages.matching(
            run, each -> each.task() == found.task() && each.child().subject().equals(subject))
        .limit(CHECKS_MAX)
        .forEach(node::addChecks);
    return node.build();
  }

  private int attempt() {
    return found.child().isReused()
        ? run.task(found.task()).attempts().size()
        : found.child().attempt();
  }

  private Map<String, StringBuilder> read() {
    Map<String, StringBuilder> details = new HashMap<>();
    var lines =
        new WholeLines(ChildTask.DETAIL + "[" + JsonArray.quoted(found.child().name()) + ",");
    for (var frames = from(0); !frames.isEmpty(); frames = from(frames.getLast().next())) {
      frames.stream()
          .flatMap(each -> lines.add(each.frame()).stream())
          .map(ChildTask::detail)
          .filter(items -> items.size() > 2)
          .forEach(
              items ->
                  details
                      .computeIfAbsent(items.get(1), _ -> new StringBuilder())
                      .append(items.get(2)));
    }
    return details;
  }

  private List<Located> from(long offset) {
    return output.read(run.id(), found.task(), attempt(), offset, SLICE_BYTES);
  }
}
