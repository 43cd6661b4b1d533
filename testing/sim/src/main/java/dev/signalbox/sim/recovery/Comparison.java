package dev.signalbox.sim.recovery;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.taskstate.TaskStates;
import dev.signalbox.sim.machine.Cluster;
import dev.signalbox.sim.machine.Mismatch;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the data left by a failed and retried run with that of a fault-free run. */
record Comparison(Execution recovered, Run last, Consumer<String> trace) {
  /** Throws a {@link Mismatch} for the first difference. */
  void check() {
    Execution clean = new Execution(new Cluster(FeatureLevel.CURRENT), new Random(0), trace);
    recovered.cluster.state().jobs().all().stream()
        .filter(job -> !job.name().equals(last.spec().name()))
        .forEach(job -> clean.cluster.register(job.latest().text()));
    for (String variable : List.of("x", "items")) {
      clean.cluster.set(
          variable, recovered.cluster.state().values().variable(variable).orElseThrow());
    }
    Set<String> excused = new TreeSet<>();
    for (int task = 0; task < last.tasks().size(); task++) {
      Reuse.Result result = Reuse.resultOf(last, task).orElse(null);
      String cell = OutsideWorld.cell(last, task);
      if (result != null && result.state() == TaskState.SUCCEEDED && !result.changed().isEmpty()) {
        clean.given.put(cell, result.values());
      } else if (result != null
          && result.kind() == Reuse.Kind.LEFT_OUT
          && last.taskSpec(task).when().rule() == TriggerRule.ALWAYS) {
        excused.add(cell);
      }
    }
    trace.accept("the clean run:");
    Submission same =
        Submission.of(last.submission().spec())
            .withValues(ValueNames.withoutVariables(last.submission().values()));
    Run reference = clean.finish(clean.cluster.submit(same), 0, (_, _) -> {});
    if (reference.state() != RunState.SUCCEEDED) {
      throw new Mismatch(
          "approval", "the run counts as repaired, but a clean run fails: " + reference.message());
    }
    if (excused.isEmpty()) {
      compare(clean, reference);
    }
  }

  /**
   * Checks that the retried run left all the data that the fault-free run did. Extra data is
   * allowed, because failure handlers and branches that the retry no longer takes may have written
   * it.
   */
  private void compare(Execution clean, Run reference) {
    clean.world.cells.forEach(
        (cell, value) -> requireEqual("output", cell, value, recovered.world.cells.get(cell)));
    clean.world.tables.forEach(
        (table, rows) -> {
          List<String> actual =
              recovered.world.rows(table).stream()
                  .filter(row -> rows.contains(row))
                  .sorted()
                  .toList();
          List<String> expected = rows.stream().sorted().toList();
          requireEqual(
              expected.isEmpty() ? "rows" : kindOf(expected.getFirst()), table, expected, actual);
        });
    for (TaskStates.Stored stored :
        clean.cluster.state().taskStates().ofJob(reference.spec().name())) {
      requireEqual(
          "state",
          stored.key().task(),
          stored.values(),
          recovered.cluster.state().taskStates().values(stored.key()));
    }
  }

  private static String kindOf(String row) {
    return row.startsWith("row ") ? "watermark" : row.startsWith("page ") ? "pages" : "append";
  }

  private static void requireEqual(
      String kind, String name, Object expected, @Nullable Object actual) {
    if (!expected.equals(actual)) {
      throw new Mismatch(kind, name + " is " + actual + ", but " + expected + " after a clean run");
    }
  }
}
