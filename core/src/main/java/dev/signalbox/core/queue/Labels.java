package dev.signalbox.core.queue;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.Engines;
import java.util.List;
import java.util.TreeSet;

/**
 * Labels that match tasks to workers, such as {@code gpu} or {@code disk=ssd}. Some are implicit:
 * each worker has one with its name, server-only tasks require a server, and containers require
 * Docker.
 */
public final class Labels {
  /** The label of workers that are part of a server. */
  public static final String SERVER = "server";

  /** The key of the implicit label {@code worker=ID}. */
  public static final String WORKER = "worker";

  /**
   * The label of the one worker that hosts the default database. That is the cluster's founding
   * server, unless another one is given the label.
   */
  public static final String DEFAULT_DATABASE = "default-database";

  /** The key of the labels {@code pod-template=NAME}, one for each of a worker's templates. */
  public static final String POD_TEMPLATE = "pod-template";

  private static final WorkerId FOUNDER = new WorkerId("n1");

  /** The label prefix for a worker's task types. Its spaces prevent clashes with user labels. */
  private static final String TASK_TYPE = "the task type ";

  private Labels() {}

  public static String ofTaskType(String type) {
    return TASK_TYPE + type;
  }

  public static List<String> taskTypes(List<String> labels) {
    return labels.stream()
        .filter(label -> label.startsWith(TASK_TYPE))
        .map(label -> label.substring(TASK_TYPE.length()))
        .toList();
  }

  public static List<String> withoutTaskTypes(List<String> labels) {
    return labels.stream().filter(label -> !label.startsWith(TASK_TYPE)).toList();
  }

  /** The worker's implicit labels. */
  static List<String> of(WorkerId worker) {
    String name = WORKER + "=" + worker.value();
    return worker.equals(FOUNDER) ? List.of(name, DEFAULT_DATABASE) : List.of(name);
  }

  /** The labels that the task requires, sorted and comma-separated; empty for any worker. */
  public static String asked(TaskSpec task) {
    String implied = implied(task);
    if (task.runsOn().isEmpty()) {
      return implied;
    }
    TreeSet<String> all = new TreeSet<>(task.runsOn());
    if (!implied.isEmpty()) {
      all.addAll(List.of(implied.split(",", -1)));
    }
    return String.join(",", all);
  }

  private static String implied(TaskSpec task) {
    // SQL tasks need a server, because only servers can resolve data sources.
    boolean isSql = task.action() instanceof Action.Database;
    if (Engines.isInPod(task)) {
      String template = task.get(TaskOption.POD_TEMPLATE);
      if (!template.isEmpty()) {
        return POD_TEMPLATE + "=" + template + (isSql ? "," + SERVER : "");
      }
      return isSql ? SERVER : "";
    }
    if (Engines.isInContainer(task)) {
      return isSql ? Engines.DOCKER + "," + SERVER : Engines.DOCKER;
    }
    if (isSql) {
      return Datasource.usesDefault(task) ? DEFAULT_DATABASE : SERVER;
    }
    if (task.action() instanceof Action.Extension own) {
      return ofTaskType(own.kind());
    }
    return task.action() instanceof Action.Fake ? SERVER : "";
  }
}
