package dev.signalbox.cli.source;

import dev.signalbox.cli.text.Cells;
import dev.signalbox.core.job.Action;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.jobfile.JobHints;
import java.util.function.Consumer;

/** Warns about job settings and options that are accepted but have no effect. */
public final class Deprecations {
  private Deprecations() {}

  public static void check(Consumer<String> notices, String file, Good job) {
    if (job.spec().allTasks().stream()
        .anyMatch(
            task ->
                task.action() instanceof Action.Database database && database.sql().parallel())) {
      parallel(notices, "\"parallel\" in " + Cells.printable(file));
    }
    JobHints.of(job)
        .forEach(hint -> notices.accept("hint: " + Cells.printable(file) + ": " + hint));
  }

  static void parallel(Consumer<String> notices, String option) {
    notices.accept(
        option
            + " has no effect: statements run in order. Use separate tasks to run them concurrently.");
  }

  public static void assumeTables(Consumer<String> notices) {
    notices.accept("--assume-tables is the same as --graph, which treats every name as a table.");
  }
}
