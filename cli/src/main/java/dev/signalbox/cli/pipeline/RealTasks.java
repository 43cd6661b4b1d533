package dev.signalbox.cli.pipeline;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.jobfile.testing.JobTest.End;
import dev.signalbox.jobfile.testing.Stubs;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the tasks that a test really runs. It checks the stubs before anything starts, because a
 * task whose stub has a misspelled name would run.
 */
final class RealTasks {
  /** The placeholder in a task name for an item of a loop that is expanded during the run. */
  private static final String ANY_ITEM = "*";

  private final Map<String, JobSpec> jobs = new TreeMap<>();
  private final Map<String, List<End>> given;
  private final Set<String> names = new TreeSet<>();
  private final Set<String> matched = new TreeSet<>();
  private final Set<String> started = new TreeSet<>();
  private final Set<String> datasources = new TreeSet<>();
  private final Set<String> problems = new LinkedHashSet<>();

  RealTasks(List<JobSpec> all, JobSpec tested, Map<String, List<End>> given) {
    this.given = given;
    all.forEach(job -> jobs.put(job.name(), job));
    visit(tested, "", List.of(), 0);
    given.forEach(
        (name, ends) -> {
          if (!matched.contains(name)) {
            problems.add(
                tested.name()
                    + " has no task "
                    + Quoting.quote(name)
                    + "."
                    + Nearest.hint(name, names));
          }
          if (ends.isEmpty()
              || ends.stream().anyMatch(end -> end.afterMs() > 0 && !end.equals(End.NEVER))) {
            problems.add(
                "task " + name + ": with real tasks, \"given\" needs a result without a duration");
          }
        });
  }

  Set<String> problems() {
    return problems;
  }

  /** The data sources of unstubbed tasks, before variables are substituted. */
  Set<String> datasources() {
    return datasources;
  }

  /** {@code outer} has the names of the enclosing nested jobs and loops. */
  private void visit(JobSpec job, String prefix, List<String> outer, int depth) {
    TaskGroups groups = new TaskGroups(job);
    for (TaskSpec task : job.tasks()) {
      String name =
          prefix + task.name() + ((task.fanOut().isDue() || task.isRound()) ? "." + ANY_ITEM : "");
      List<String> lineage = new ArrayList<>(List.of(name));
      groups.lineage(task).forEach(each -> lineage.add(prefix + each));
      lineage.addAll(outer);
      names.addAll(lineage);
      List<String> stubs = lineage.stream().flatMap(each -> stubs(each, true)).toList();
      // If a loop runs a nested job, its item wildcard must not match dots. Otherwise a stub named
      // "loop.item.typo" would pass as an item, instead of being reported as an unknown task.
      boolean nested = task.action() instanceof Action.JobCall;
      lineage.stream()
          .flatMap(each -> stubs(each, !nested && each.equals(name)))
          .forEach(matched::add);
      if (task.action() instanceof Action.JobCall call) {
        JobSpec other = task.inlineJob().orElse(jobs.get(call.name()));
        if (other != null && call.isSeparate()) {
          visitStarted(name, other, !stubs.isEmpty());
        } else if (other != null && depth < Action.NestedJob.DEPTH_MAX) {
          visit(other, name + ".", lineage, depth + 1);
        }
      } else if (lineage.stream().noneMatch(given::containsKey)) {
        Datasource.all(task).forEach(datasources::add);
      }
      if (task.isApproval() && !stubs.isEmpty()) {
        checkAnswer(name, given.getOrDefault(stubs.getFirst(), List.of()));
      }
    }
  }

  private Stream<String> stubs(String name, boolean dottedItems) {
    Pattern pattern =
        Pattern.compile(
            name.replace(".", "\\.").replace(ANY_ITEM, dottedItems ? "[\\w.-]+" : "[\\w-]+"));
    return given.keySet().stream().filter(pattern.asMatchPredicate());
  }

  private void visitStarted(String task, JobSpec job, boolean stubbed) {
    if (stubbed && !job.tasks().equals(Stubs.NO_WORK)) {
      problems.add(
          "task %s starts a separate run, which \"given\" cannot stub; remove %s from \"jobs\" instead"
              .formatted(task, job.name()));
    }
    if (started.add(job.name())) {
      job.allTasks().stream().flatMap(Datasource::all).forEach(datasources::add);
      job.nestedJobs().stream()
          .flatMap(name -> Stream.ofNullable(jobs.get(name)))
          .forEach(other -> visitStarted(task, other, false));
    }
  }

  private void checkAnswer(String task, List<End> ends) {
    if (ends.size() > 1
        || ends.stream().anyMatch(end -> end.outcome().state() == AttemptState.LOST)) {
      problems.add("task " + task + ": with real tasks, an approval takes one answer");
    }
  }
}
