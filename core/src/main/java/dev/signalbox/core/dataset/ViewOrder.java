package dev.signalbox.core.dataset;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks a SQL task which tables with a date column it reads through views (adr 63).
 *
 * @param source the data source as the job names it
 * @param dated the datasets of such tables in that source, without a namespace
 */
public record ViewOrder(String source, List<String> dated) {
  public static final String VARIABLE = "SIGNALBOX_DATED_TABLES";

  /** The task's answer, a JSON array of some of those datasets. */
  public static final String OUTPUT = "signalbox_dated_tables";

  /** Empty unless the task may read such a view, so that other tasks cost no further query. */
  public static Optional<ViewOrder> of(DatasetView state, Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (!mayRead(state, run, task) || state.datasets().dated.isEmpty()) {
      return Optional.empty();
    }
    // A run has the values of the variables, but datasets are named after the variables.
    String source =
        Datasource.of(
            state.jobs().get(TaskDatasets.job(run, task)).stream()
                .flatMap(job -> job.spec().allTasks().stream())
                .filter(each -> tablesOf(each).equals(tablesOf(spec)))
                .findFirst()
                .orElse(spec));
    List<String> dated =
        TableDataset.name(source, "t").stream()
            .map(any -> TaskDatasets.fullName(run, task, any))
            .flatMap(
                any -> {
                  String prefix = any.substring(0, any.length() - 1);
                  return state
                      .datasets()
                      .dated
                      .between(prefix, prefix + "~")
                      .filter(FullName.sameNamespace(any));
                })
            .map(FullName::name)
            .limit(DatasetUse.NAMES_MAX)
            .toList();
    List<String> reads = spec.get(TaskOption.TABLES).reads();
    return Optional.of(new ViewOrder(source, dated))
        .filter(_ -> !dated.isEmpty() && (reads.isEmpty() || !dated.containsAll(reads)));
  }

  /** A task that seems only to write may call a function, or refresh a materialized view. */
  private static List<String> tablesOf(TaskSpec spec) {
    DatasetUse tables = spec.get(TaskOption.TABLES);
    return Stream.of(tables.reads(), tables.produces(), spec.get(TaskOption.WRITES))
        .flatMap(List::stream)
        .toList();
  }

  private static boolean mayRead(DatasetView state, Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    return state.recordingRules().knowsReplicas()
        && spec.action() instanceof Action.Database
        && !(spec.action() instanceof Action.Checks)
        && !tablesOf(spec).isEmpty()
        && TaskDatasets.version(run, task) > 0;
  }

  /** The datasets in the task's answer that its SQL does not name. Empty without an answer. */
  public static Optional<List<String>> answer(
      DatasetView state, Run run, int task, Values outputs) {
    List<String> named = tablesOf(run.taskSpec(task));
    return outputs
        .text(OUTPUT)
        .filter(_ -> mayRead(state, run, task))
        .flatMap(JsonArray::items)
        .map(
            names ->
                names.stream()
                    .filter(name -> Bounds.isName(name) && !named.contains(name))
                    .limit(DatasetUse.NAMES_MAX)
                    .toList());
  }

  public String encode() {
    return JsonArray.of(Stream.concat(Stream.of(source), dated.stream()).toList());
  }

  public static Optional<ViewOrder> in(Map<String, String> settings) {
    return Optional.ofNullable(settings.get(VARIABLE))
        .flatMap(JsonArray::items)
        .map(items -> new ViewOrder(items.getFirst(), items.subList(1, items.size())));
  }
}
