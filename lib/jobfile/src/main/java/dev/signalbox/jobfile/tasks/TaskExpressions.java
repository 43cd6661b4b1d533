package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.TaskGraph;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Enables expressions only in the tasks that use them. Other tasks keep the old stored format, so
 * they also run on clusters that are not yet upgraded to feature level 4.
 */
final class TaskExpressions {
  private TaskExpressions() {}

  /** The expressions in the task's strings and conditions, and the variables in its SQL. */
  static List<Expression> of(TaskSpec task) {
    return Stream.of(References.expressions(task), References.inItems(task), References.inSql(task))
        .flatMap(List::stream)
        .toList();
  }

  static List<TaskSpec> enable(List<TaskSpec> tasks) {
    TaskGraph graph = TaskGraph.of(tasks);
    return IntStream.range(0, tasks.size()).mapToObj(task -> enable(graph, task)).toList();
  }

  private static TaskSpec enable(TaskGraph graph, int index) {
    TaskSpec task = graph.get(index);
    List<Expression> all = of(task);
    boolean needed =
        !task.get(TaskOption.STATE).isEmpty()
            || task.get(TaskOption.STRICT_REFERENCES)
            || !task.get(TaskOption.REPEAT).isNone()
            || Condition.problem(task.when().condition(), false).isPresent()
            || !all.stream().allMatch(Expression::isPlain);
    Set<String> sources = new TreeSet<>();
    for (Expression each : all) {
      String source = each.source(name -> graph.place(name) >= 0).orElse("");
      boolean direct = task.needs().contains(source);
      if (direct || (!source.isEmpty() && graph.upstream(index).get(graph.place(source)))) {
        sources.add(source);
        boolean ofLoop =
            graph.get(graph.place(source)).fanOut().isDue() && !each.path().endsWith(".state");
        needed |= !direct || ofLoop || !ValueNames.taskOf(each.path()).equals(source);
      }
    }
    boolean newer =
        References.conditionReads(task, "each")
            || all.stream().anyMatch(Expression::hasQuotedField);
    return needed
        ? task.with(TaskOption.EXPRESSIONS, true)
            .with(TaskOption.READS, List.copyOf(sources))
            .with(TaskOption.NEWER_REFERENCES, newer)
        : task;
  }
}
