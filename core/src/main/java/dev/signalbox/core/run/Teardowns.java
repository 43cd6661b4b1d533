package dev.signalbox.core.run;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tracks the resources that set-up tasks create, across a run and its retries. */
public final class Teardowns {
  private static final int NAMES_MAX = 5;

  /** What the set-up task created when it succeeded in {@code run}. */
  public record Resource(RunId run, String setUp) {}

  private Teardowns() {}

  /** The resources that this run has set up, each with its teardown tasks that did not succeed. */
  public static Map<Resource, List<String>> unreleased(Run run) {
    Map<Resource, List<String>> open = new LinkedHashMap<>();
    bySetUp(run)
        .forEach(
            (setUp, teardowns) -> {
              List<String> failed =
                  teardowns.stream()
                      .filter(task -> run.task(task).state().failure())
                      .map(task -> run.taskSpec(task).name())
                      .toList();
              if (!failed.isEmpty() && Reuse.resultOf(run, setUp).isEmpty()) {
                open.put(new Resource(run.id(), StateKey.slots(run, setUp).getFirst()), failed);
              }
            });
    return open;
  }

  /** The resources that earlier runs have set up and this run has torn down. */
  public static Set<Resource> released(Run run) {
    Set<Resource> released = new LinkedHashSet<>();
    bySetUp(run)
        .forEach(
            (setUp, teardowns) ->
                Reuse.resultOf(run, setUp)
                    .map(Reuse.Result::run)
                    .filter(_ -> teardowns.stream().allMatch(task -> isDone(run, task)))
                    .ifPresent(
                        creator ->
                            StateKey.slots(run, setUp)
                                .forEach(name -> released.add(new Resource(creator, name)))));
    return released;
  }

  public static List<String> names(Map<Resource, List<String>> resources) {
    return resources.values().stream().flatMap(Collection::stream).distinct().toList();
  }

  /** Appends to a run's final message the failed teardowns that it does not mention yet. */
  static String withFailures(String message, Run run) {
    List<String> names =
        names(unreleased(run)).stream()
            .filter(name -> !message.startsWith("task " + name + ": "))
            .limit(NAMES_MAX)
            .toList();
    if (names.isEmpty()) {
      return message;
    }
    String note = "teardown " + String.join(", ", names) + " did not succeed";
    return Bounds.message(message.isEmpty() ? note : message + "; " + note);
  }

  /** A deliberately skipped teardown counts as done. */
  private static boolean isDone(Run run, int teardown) {
    TaskState state = run.task(teardown).state();
    return state == TaskState.SUCCEEDED
        || (state == TaskState.SKIPPED && !Reuse.isLeftOut(run, teardown));
  }

  /** The teardowns of each successful set-up task. Loops and nested jobs count as their tasks. */
  private static Map<Integer, List<Integer>> bySetUp(Run run) {
    Map<Integer, List<Integer>> found = new TreeMap<>();
    for (int task = 0; run.spec().tasks().hasTeardowns() && task < run.tasks().size(); task++) {
      TaskSpec spec = run.taskSpec(task);
      // Skip loop items: the loop's own task ends after them, and represents them all.
      if (spec.fanOut().isOfItem() && !spec.standsForOthers()) {
        continue;
      }
      for (String name : spec.get(TaskOption.TEARS_DOWN)) {
        for (int setUp : work(run, run.spec().indexOf(spec.sibling(name))).toList()) {
          if (run.task(setUp).state() == TaskState.SUCCEEDED) {
            found.computeIfAbsent(setUp, _ -> new ArrayList<>()).add(task);
          }
        }
      }
    }
    return found;
  }

  private static Stream<Integer> work(Run run, int task) {
    if (task < 0) {
      return Stream.empty();
    }
    return run.taskSpec(task).standsForOthers()
        ? run.spec().tasks().needs(task).stream().flatMap(part -> work(run, part))
        : Stream.of(task);
  }
}
