package dev.signalbox.core.retry;

import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Inputs;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.Upstream;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Builds a retry from only the tasks that run again, as the earlier run had expanded them. This is
 * for the cases that {@link RetryPlanner} cannot handle: a cluster below feature level 4, a retry
 * of such a retry, and nested jobs whose version is no longer the current one.
 */
public final class PartialRetry {
  private final Run run;

  /** Tasks that had no reason to run, though nothing failed, and have no new one. */
  private final Set<String> idle = new TreeSet<>();

  private final Set<String> again = new TreeSet<>();

  /** The generated tasks of those that are expanded again. */
  private final Set<String> remade = new TreeSet<>();

  private PartialRetry(Run run) {
    this.run = run;
  }

  /** The job of the new run; empty if there is nothing left to do. */
  public static Optional<JobSpec> unfinished(Run run) {
    return new PartialRetry(run).job();
  }

  /** With tasks that only succeed in the place of those whose work somebody has done by hand. */
  public static JobSpec withDone(JobSpec job, List<String> names) {
    Set<String> done = named(job, names);
    return job.withTasks(
        job.tasks().stream()
            .map(
                task ->
                    done.contains(task.name()) && !task.standsForOthers() ? doneByHand(task) : task)
            .toList());
  }

  private static TaskSpec doneByHand(TaskSpec task) {
    return TaskSpec.of(task.name(), new Action.Command(List.of("echo", "done by hand")))
        .withNeeds(task.needs().toArray(String[]::new))
        .withWhen(task.when().rule())
        .withFiles(FileSpec.NONE.withInherited(task.files().inherited()))
        .withParent(task.parent())
        .withFanOut(task.fanOut().isOfItem() ? task.fanOut() : FanOut.NONE);
  }

  /**
   * Some of the tasks that were submitted, however they ended. Those for items and those of other
   * jobs are made anew.
   *
   * @param downstream also all that follows on them
   */
  public static JobSpec only(Run run, List<String> names, boolean downstream) {
    PartialRetry rerun = new PartialRetry(run);
    JobSpec job = run.submission().spec();
    Set<String> chosen = named(job, names);
    rerun.again.addAll(chosen);
    if (downstream) {
      rerun.addFollowers(job);
      rerun.removeBlocked(job, chosen);
    }
    return rerun.left(job);
  }

  /** Whether the run's work is complete once this part of it has succeeded. */
  public static boolean completes(Run run, JobSpec part) {
    return leftOut(run, part).isEmpty();
  }

  /** The tasks that did not succeed, and that this part of the run does not cover. */
  public static List<TaskSpec> leftOut(Run run, JobSpec part) {
    Set<String> covered = named(run.spec(), part.tasks().stream().map(TaskSpec::name).toList());
    return unfinished(run).stream()
        .flatMap(job -> job.tasks().stream())
        .filter(task -> task.when().rule() != TriggerRule.ANY_FAILED)
        .filter(task -> run.task(run.spec().indexOf(task.name())).state() != TaskState.SUCCEEDED)
        .filter(task -> !covered.contains(task.name()))
        .toList();
  }

  /** The tasks that have these names, and those that came from them. */
  public static Set<String> named(JobSpec job, List<String> names) {
    Set<String> found = new TreeSet<>();
    new TaskGroups(job).members(names).forEach(task -> found.add(task.name()));
    return found;
  }

  /**
   * A loop or nested job of the retry that was expanded from the outputs of a task that runs again.
   */
  public static Optional<String> staleExpansion(JobSpec retry) {
    for (TaskSpec task : retry.tasks()) {
      boolean isItem = task.fanOut().isOfItem() && !task.standsForOthers();
      if (isItem && !task.needs().isEmpty()) {
        return Optional.of(task.fanOut().of());
      }
      if (!task.parent().isEmpty()
          && task.needs().stream().anyMatch(need -> isOutside(retry, need, task.parent()))) {
        return Optional.of(task.parent());
      }
    }
    return Optional.empty();
  }

  private static boolean isOutside(JobSpec job, String task, String nestedJob) {
    int at = job.indexOf(task);
    while (at >= 0 && !job.tasks().get(at).parent().equals(nestedJob)) {
      at = job.indexOf(job.tasks().get(at).parent());
    }
    return at < 0;
  }

  /** A task that the retry leaves out, and that was skipped by a condition on these parameters. */
  public static Optional<String> staleCondition(Run run, JobSpec retry, Set<String> changed) {
    return IntStream.range(0, run.tasks().size())
        .filter(task -> run.task(task).state() == TaskState.SKIPPED)
        .mapToObj(run::taskSpec)
        .filter(task -> retry.indexOf(task.name()) < 0 && !task.when().condition().isEmpty())
        .filter(task -> References.of(task).stream().anyMatch(changed::contains))
        .map(TaskSpec::name)
        .findFirst();
  }

  /** What the tasks that are left out have handed on to those that are not. */
  public static Values outputsFor(Run run, JobSpec again) {
    Values.Builder values = Values.NONE.edit();
    for (TaskSpec task : again.tasks()) {
      // Once tasks were made of one, the run's own job no longer says what that one needed.
      JobSpec submitted = run.submission().spec();
      JobSpec job =
          task.standsForOthers() || submitted.indexOf(task.name()) < 0 ? run.spec() : submitted;
      values.putAll(
          "",
          new Inputs(run, FeatureLevel.CURRENT)
              .ofDependencies(job.tasks().get(job.indexOf(task.name()))));
    }
    return values.build().filter(name -> again.indexOf(ValueNames.taskOf(name)) < 0);
  }

  private Optional<JobSpec> job() {
    for (int task = 0; task < run.tasks().size(); task++) {
      TaskState state = run.task(task).state();
      boolean skippedForNothing =
          state == TaskState.SKIPPED && Upstream.failure(run, task).isEmpty();
      if (skippedForNothing) {
        idle.add(run.taskSpec(task).name());
      } else if (state != TaskState.SUCCEEDED) {
        again.add(run.taskSpec(task).name());
      }
    }

    if (again.isEmpty()) {
      return Optional.empty();
    }
    addFollowers(run.spec());
    JobSpec left = left(run.spec());
    return Optional.of(left.withTasks(left.tasks().stream().map(this::fromFailedStep).toList()));
  }

  /** The steps of a program that have succeeded are done, as tasks are. */
  private TaskSpec fromFailedStep(TaskSpec task) {
    if (!Engines.isInWorkflow(task) || !(task.action() instanceof Action.Database)) {
      return task;
    }
    Map<String, String> env = new TreeMap<>(task.env());
    if (task.needs().isEmpty()) {
      run.task(run.spec().indexOf(task.name()))
          .last()
          .flatMap(attempt -> attempt.values().text(SqlSteps.RESUME_VALUE))
          .ifPresent(statement -> env.put(SqlSteps.FROM_VARIABLE, statement));
    } else {
      // What it needs runs again, and may give other data.
      env.remove(SqlSteps.FROM_VARIABLE);
    }
    return task.withEnv(env);
  }

  private void addFollowers(JobSpec job) {
    boolean more = true;
    while (more) {
      more = false;
      for (TaskSpec task : job.tasks()) {
        more |= follows(task);
      }
    }
  }

  /** A follower still needs what else it needs, and that stays as it ended. */
  private void removeBlocked(JobSpec job, Set<String> chosen) {
    boolean more = true;
    while (more) {
      more = false;
      for (TaskSpec task : job.tasks()) {
        if (again.contains(task.name())
            && !chosen.contains(task.name())
            && (task.needs().stream().noneMatch(again::contains)
                || task.needs().stream().anyMatch(need -> blocks(need, task)))) {
          more |= again.remove(task.name());
        }
      }
    }
  }

  private boolean blocks(String need, TaskSpec task) {
    int index = run.spec().indexOf(need);
    TaskState state = run.task(index).state();
    if (again.contains(need) || state == TaskState.SUCCEEDED) {
      return false;
    }
    return switch (task.when().rule()) {
      case ALL_SUCCEEDED -> true;
      case NONE_FAILED -> state.failure() || Upstream.failure(run, index).isPresent();
      default -> false;
    };
  }

  private JobSpec left(JobSpec job) {
    List<String> expanding =
        job.tasks().stream()
            .filter(task -> again.contains(task.name()) && !task.standsForOthers())
            .filter(task -> task.fanOut().isDue() || task.action() instanceof Action.JobCall)
            .map(TaskSpec::name)
            .toList();
    remade.addAll(named(run.spec(), expanding));
    return job.withTasks(
        job.tasks().stream()
            .filter(task -> again.contains(task.name()))
            .map(this::withoutDone)
            .toList());
  }

  /** Whether something new is known of the task by what is known of its needs. */
  private boolean follows(TaskSpec task) {
    if (task.when().rule() == TriggerRule.ALL_SUCCEEDED
        && task.needs().stream().anyMatch(idle::contains)) {
      again.remove(task.name());
      return idle.add(task.name());
    }
    if (task.needs().stream().anyMatch(again::contains)) {
      idle.remove(task.name());
      return again.add(task.name());
    }
    return false;
  }

  /** With the artifacts of the upstream tasks that are left out. */
  private TaskSpec withInherited(TaskSpec task) {
    List<Artifact> inherited =
        Artifacts.upstreamOf(run, run.spec().indexOf(task.name())).stream()
            .filter(
                artifact -> !again.contains(artifact.task()) && !remade.contains(artifact.task()))
            .toList();
    return task.withFiles(task.files().withInherited(inherited));
  }

  private TaskSpec withoutDone(TaskSpec task) {
    String[] needs = task.needs().stream().filter(again::contains).toArray(String[]::new);
    TaskSpec left =
        needs.length == task.needs().size() ? task : withInherited(task).withNeeds(needs);
    return needs.length == 0 ? left.withWhen(TriggerRule.ALL_SUCCEEDED) : left;
  }

  /** Whether cutting the job keeps the meaning of its tasks. */
  public static boolean supports(JobSpec job) {
    return job.tasks().stream()
        .allMatch(
            task ->
                task.when().isBasic()
                    && !task.isApproval()
                    && !task.maySkipItself()
                    && !task.get(TaskOption.OPTIONAL)
                    && task.get(TaskOption.READS).isEmpty()
                    && task.get(TaskOption.TEARS_DOWN).isEmpty());
  }
}
