package dev.signalbox.core.retry;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.retry.RetryPlanner.Plan;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Carryover;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.RuleSet;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.taskstate.TaskStates;
import dev.signalbox.core.warning.WarningCode;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A retry that is ready to be submitted. A task that runs again starts from the values that it had
 * stored before the original run, such as the old watermark. An earlier approval or skipped outcome
 * is reused only if the task's inputs are unchanged.
 *
 * @param conflict why another run forbids this retry; empty if none does
 */
public record PlannedRetry(Submission submission, Plan plan, String conflict) {
  /** {@code next} has the whole job, and the retry's parameters. */
  public static PlannedRetry of(
      Submission next,
      RetryFamily family,
      Selection selection,
      RunContext context,
      TaskStates states) {
    Submission resolved = next.withVariables(context.variablesOf(next));
    Run base =
        context.rules().recovery().considersOtherRetries()
            ? family.base(resolved, selection)
            : family.retried();
    var earlier =
        new EarlierResults(
            base.id().equals(family.retried().id()) ? family.chain() : List.of(base),
            next.spec(),
            context);
    Plan plan = RetryPlanner.plan(next, earlier, selection, context);
    List<Run> unknown =
        selection.all() || !context.rules().recovery().considersOtherRetries()
            ? List.of()
            : family.unknownTo(base, resolved);
    String conflict =
        unknown.stream()
            .flatMap(run -> conflict(run, plan.reuse()).stream())
            .findFirst()
            .orElse("");
    Origin.Scope scope =
        plan.leftOut().isEmpty() && conflict.isEmpty() ? Origin.Scope.REST : Origin.Scope.PART;
    Submission planned =
        selection.all()
            ? next
            : next.withOrigin(next.origin().withScope(scope).withReuse(plan.reuse()));
    var progress = new Progress(family, base, plan.trial(), context, states);
    RetryWarnings warnings = new RetryWarnings(family, base, plan.trial());
    if (!family.releasesOnly(selection) && !selection.all()) {
      warnings.ofOtherRetries(unknown);
    }
    warnings.ofResults(selection.all() ? Map.of() : plan.reuse().results());
    Submission retry = progress.addTo(planned, selection, earlier::formerName, warnings);
    if (selection.all()) {
      conflict =
          RepeatedAppends.conflict(plan.trial().run(), retry.origin().details().carryover())
              .orElse("");
    } else {
      retry =
          RunMetadata.warnedByTasks(
              retry, RetryWarnings.ofReused(family.all(), plan.reuse().results()));
    }
    return new PlannedRetry(retry, plan, selection.tasks().isEmpty() ? conflict : "");
  }

  /**
   * Adds a problem or a warning for each table that no longer has the rows of a reused copy.
   *
   * @param lastWriters gives the run that has last updated a dataset, by its full name
   */
  public PlannedRetry checkTables(Function<String, Optional<RunId>> lastWriters) {
    List<RunId> related = submission.origin().details().carryover().runs();
    ReplacedTables replaced =
        new ReplacedTables(
            plan, table -> lastWriters.apply(table).filter(run -> !related.contains(run)));
    return new PlannedRetry(submission, plan.withProblems(replaced.problems()), conflict)
        .withWarnings(WarningCode.RETRY_STALE_RESULT, replaced.warnings());
  }

  public PlannedRetry withWarnings(WarningCode code, List<String> texts) {
    Submission warned = submission;
    for (String text : texts) {
      warned = RunMetadata.warned(warned, code.of(Bounds.message(text)));
    }
    return new PlannedRetry(warned, plan, conflict);
  }

  /** Adds the earlier runs' saved progress to a retry that has only the rerun tasks. */
  public static Submission ofExpandedTasks(
      Submission next,
      RetryFamily family,
      Selection selection,
      RunContext context,
      TaskStates states) {
    Run base = family.retried();
    BitSet running = new BitSet();
    BitSet afterWork = new BitSet();
    PartialRetry.named(base.spec(), next.spec().tasks().stream().map(TaskSpec::name).toList())
        .forEach(name -> running.set(base.spec().indexOf(name)));
    for (int task = 0; task < base.tasks().size(); task++) {
      afterWork.set(task, base.spec().tasks().needs(task).stream().anyMatch(running::get));
    }
    var trial =
        new RetryPlanner.Trial(
            base, running, afterWork, new BitSet(), Set.of(), List.of(), List.of());
    return new Progress(family, base, trial, context, states)
        .addTo(
            next,
            selection,
            (run, task) -> run.taskSpec(task).name(),
            new RetryWarnings(family, base, trial));
  }

  /**
   * The latest unsuccessful retry of the same run, if there is one to continue from. A retry built
   * only from the original run's unfinished tasks would lose that retry's progress.
   */
  public static Optional<RunId> continuation(
      Submission next, RetryFamily family, Selection selection) {
    return Optional.of(family.base(next, selection).id())
        .filter(id -> !id.equals(family.retried().id()));
  }

  /**
   * Describes a conflict with {@code other}, another retry of the same run. There is one if {@code
   * other} ran a task again without completing its downstream tasks, and this retry would reuse
   * that task's older result.
   */
  private static Optional<String> conflict(Run other, Reuse reuse) {
    for (int task = 0; task < other.tasks().size() && !RetryFamily.isComplete(other); task++) {
      String name = other.taskSpec(task).name();
      Reuse.Result result = reuse.results().get(name);
      RunId source = result == null ? null : result.run();
      Reuse own = other.submission().origin().reuse();
      if (source != null
          && source.compareTo(other.id()) < 0
          && !other.task(task).attempts().isEmpty()
          && other.taskSpec(task).get(TaskOption.TEARS_DOWN).isEmpty()
          && (own == null || !own.added().contains(name))) {
        return Optional.of(
            "%s has run task %s again without finishing, so the results of %s are out of date; retry %1$s, or retry all tasks"
                .formatted(other.id(), name, source));
      }
    }
    return Optional.empty();
  }

  /** Adds the plan's warnings to a run of selected tasks that is not a retry. */
  public static Submission withWarnings(Submission run, Plan plan, RuleSet rules) {
    return rules.recovery().carriesOver()
        ? RunMetadata.withCarryover(
            run, Carryover.onlyWarnings(RetryWarnings.ofSelection(plan.trial())))
        : run;
  }

  /** Warnings for the user about how this retry differs from running the job from scratch. */
  public List<String> warnings() {
    return submission.origin().details().carryover().warnings();
  }

  /** The reused tasks whose definition, parameters or variables have changed. */
  public List<String> changed() {
    return plan.reused().stream()
        .filter(
            name ->
                ResultChanges.hasOtherBasis(
                    Objects.requireNonNull(plan.reuse().results().get(name))))
        .toList();
  }
}
