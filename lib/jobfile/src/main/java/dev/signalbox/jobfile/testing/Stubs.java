package dev.signalbox.jobfile.testing;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Repeat;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.OnEvent;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.report.Inspection;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Times;
import dev.signalbox.jobfile.tasks.TaskRewrites;
import dev.signalbox.jobfile.testing.JobTest.Case;
import dev.signalbox.jobfile.testing.JobTest.End;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The results of stubbed tasks: those that a test gives, and defaults for the others. */
public record Stubs(Map<String, List<End>> given, List<Case> cases) {
  public static final Stubs NONE = new Stubs(Map.of(), List.of());

  /** Placeholder tasks for a job that another job starts, but that the test did not load. */
  public static final List<TaskSpec> NO_WORK =
      List.of(TaskSpec.of("stub", new Action.Script("true")));

  /** The name of the task output that signals that a {@code wait-for} query is satisfied. */
  private static final String READY = "ready";

  private static final Pattern OWN_OUTPUT = Pattern.compile("\\bself\\.(\\w+)");

  /** Adds a no-op job for each job that a task starts separately but the test did not load. */
  public static List<JobDefinition> withStartedJobs(List<JobDefinition> jobs) {
    Map<String, Map<String, String>> missing = new TreeMap<>();
    for (JobDefinition job : jobs) {
      for (TaskSpec task : job.spec().allTasks()) {
        if (task.action() instanceof Action.JobCall call && call.isSeparate()) {
          Map<String, String> params = missing.computeIfAbsent(call.name(), _ -> new TreeMap<>());
          call.params().keySet().forEach(name -> params.put(name, ""));
        }
      }
    }
    jobs.forEach(job -> missing.remove(job.spec().name()));
    List<JobDefinition> all = new ArrayList<>(jobs);

    missing.forEach(
        (name, params) ->
            all.add(
                new JobDefinition(
                    new JobSpec(name, params, JobSpec.QUEUE_DEFAULT, 0, NO_WORK), 0, name, "")));
    all.addAll(receivers(jobs));
    return all;
  }

  /** Creates a no-op job for each event that a task sends but no job in the test listens to. */
  private static List<JobDefinition> receivers(List<JobDefinition> jobs) {
    Set<String> events = new TreeSet<>();
    for (JobDefinition job : jobs) {
      job.spec().allTasks().stream()
          .flatMap(task -> task.get(TaskOption.SENDS).stream())
          .forEach(event -> events.add(inNamespaceOf(job, event)));
    }
    jobs.stream()
        .filter(job -> !job.schedule().on().isNone())
        .forEach(job -> events.remove(inNamespaceOf(job, job.schedule().on().event())));
    List<JobDefinition> receivers = new ArrayList<>();
    for (String event : events) {
      String name = FullName.in(FullName.namespace(event), "event-stub-" + receivers.size());
      var on = new OnEvent(event.substring(event.indexOf('/') + 1), "", null);
      var spec = new JobSpec(name, Map.of(), JobSpec.QUEUE_DEFAULT, 0, NO_WORK);
      receivers.add(new JobDefinition(spec, 0, Schedule.NONE.startedBy(on), name, ""));
    }
    return receivers;
  }

  private static String inNamespaceOf(JobDefinition job, String name) {
    return FullName.in(FullName.namespace(job.spec().name()), name);
  }

  /**
   * Limits a task with {@code repeat} to one execution if the test supplies none of the outputs
   * that its {@code until} condition reads. Tasks that wait for a query are unchanged.
   */
  public JobDefinition adapt(JobDefinition job) {
    JobSpec spec = job.spec().mapTasks(this::adapt);
    return new JobDefinition(
        spec,
        job.priority(),
        job.schedule(),
        job.alerts(),
        job.text(),
        job.directory(),
        job.worker(),
        job.metadata());
  }

  private TaskSpec adapt(TaskSpec task) {
    List<String> awaited = awaitedOutputs(task);
    return awaited.isEmpty()
            || Stream.concat(given.values().stream(), cases.stream().map(Case::ends))
                .flatMap(List::stream)
                .anyMatch(end -> awaited.stream().anyMatch(end.values()::containsKey))
            || waitsForQuery(task)
        ? task
        : task.with(TaskOption.REPEAT, new Repeat("1 == 1", 0, 1, 0));
  }

  private static List<String> awaitedOutputs(TaskSpec task) {
    return OWN_OUTPUT
        .matcher(task.get(TaskOption.REPEAT).until())
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static boolean waitsForQuery(TaskSpec task) {
    return task.action() instanceof Action.Database && awaitedOutputs(task).contains(READY);
  }

  /**
   * Whether the test gives a result for the task, its loop, or the task that it is the first half
   * of.
   */
  boolean covers(JobSpec job, TaskSpec task) {
    TaskGroups groups = new TaskGroups(job);
    return groups.isPartOf(task, given.keySet())
        || TaskRewrites.ownerOf(task)
            .filter(owner -> job.indexOf(owner) >= 0 && given.containsKey(owner))
            .isPresent();
  }

  /** The first case that applies to the task, unless a more specific task name has a result. */
  public Optional<Case> caseOf(Run run, int task) {
    if (cases.isEmpty()) {
      return Optional.empty();
    }
    DataWindow window = DataWindow.ofRun(TaskDatasets.params(run, task)).orElse(null);
    List<String> keys = List.of(TaskDatasets.key(run, task), RunMetadata.of(run).inputs().key());
    for (String name : new TaskGroups(run.spec()).lineage(run.taskSpec(task))) {
      Optional<Case> found =
          cases.stream()
              .filter(each -> each.task().equals(name) && !each.ends().isEmpty())
              .filter(each -> keys.stream().anyMatch(key -> each.selector().matches(window, key)))
              .findFirst();
      if (found.isPresent() || !given.getOrDefault(name, List.of()).isEmpty()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** The attempt's stubbed result. A task without a stub uses that of its loop or nested job. */
  public End end(Run run, int task, int attempt, long nowMs) {
    TaskSpec spec = run.taskSpec(task);
    Stream<String> names =
        given.isEmpty() ? Stream.empty() : new TaskGroups(run.spec()).lineage(spec).stream();
    End end =
        Stream.concat(
                caseOf(run, task).map(Case::ends).stream(),
                names.map(name -> given.getOrDefault(name, List.of())))
            .filter(ends -> !ends.isEmpty())
            .findFirst()
            .map(ends -> ends.get(Math.min(attempt, ends.size()) - 1).withWarnings())
            .orElseGet(() -> byDefault(run, task, nowMs));
    if (spec.action() instanceof Action.Checks checks && end.outcome().equals(Outcome.exited(0))) {
      return new End(end.outcome().with(Inspection.passingOutputs(checks)), end.afterMs());
    }
    return waitsForQuery(spec) && end.outcome().equals(Outcome.exited(0))
        ? new End(end.outcome().with(Map.of(READY, "true")), end.afterMs())
        : end;
  }

  /** The test's answer to an approval task, falling back to that of its loop or nested job. */
  public End answer(String task) {
    List<End> ends = given.getOrDefault(task, List.of());
    if (!ends.isEmpty()) {
      return ends.getFirst();
    }
    return task.contains(".")
        ? answer(task.substring(0, task.lastIndexOf('.')))
        : new End(Outcome.exited(0), 0);
  }

  private static End byDefault(Run run, int task, long nowMs) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.action() instanceof Action.DatasetWait
        || spec.action() instanceof Action.Delay
        || spec.action() instanceof Action.AwaitedJob) {
      // The state machine completes these tasks itself.
      return End.NEVER;
    }
    if (spec.action() instanceof Action.Copy copy && copy.target().replication().lists()) {
      // Without a database, each name or pattern stands for one table.
      String tables = JsonArray.of(copy.target().replication().tables());
      return new End(Outcome.exited(0).with(Map.of(Replication.TABLES_OUTPUT, tables)), 0);
    }
    if (!(spec.action() instanceof Action.Until until)) {
      return new End(Outcome.exited(0), 0);
    }
    try {
      String time = run.resolver(task).text(until.time());
      OptionalLong dueMs = Times.parse(time, ZoneOffset.UTC);
      return dueMs.isPresent()
          ? new End(Outcome.exited(0), Math.max(0, dueMs.getAsLong() - nowMs))
          : new End(Outcome.failed(time + " is not a time"), 0);
    } catch (ExpressionException e) {
      return new End(Outcome.failed(e.explanation()), 0);
    }
  }
}
