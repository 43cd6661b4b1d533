package dev.signalbox.worker.session;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.Announcement;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.text.JsonArray;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Collects the tables that a dbt attempt lists at the end of its log. Task outputs are too small
 * for them.
 */
final class DbtTables {
  private static final String READ = "[dbt.tables] read ";
  private static final String BUILT = "[dbt.tables] built ";
  private static final String END = "[dbt.tables] total: ";

  /** Empty for an ad hoc run. */
  private final String source;

  private final Set<String> reads = new TreeSet<>();
  private final Set<String> built = new TreeSet<>();
  private boolean complete;

  DbtTables(TaskSpec task) {
    source = task.get(TaskOption.TABLE_SOURCE);
  }

  void read(String line) {
    complete |= line.startsWith(END);
    collect(line, READ, reads);
    collect(line, BUILT, built);
  }

  private void collect(String line, String prefix, Set<String> names) {
    if (line.startsWith(prefix) && names.size() <= DatasetUse.NAMES_MAX) {
      JsonArray.items(line.substring(prefix.length()).strip())
          .orElse(List.of())
          .forEach(table -> TableDataset.name(source, table).ifPresent(names::add));
    }
  }

  AttemptCommand.ReportEnded addTo(AttemptCommand.ReportEnded end) {
    if (source.isEmpty() || end.outcome().state() != AttemptState.SUCCEEDED) {
      return end;
    }
    if (!complete) {
      return EndReports.refused(
          end, "the end of dbt's log, which lists its tables, was not stored; make it log less");
    }
    Set<String> others = new TreeSet<>(built);
    end.datasets().updates().forEach(update -> others.remove(update.dataset()));
    List<Announcement> updates =
        Stream.concat(end.datasets().updates().stream(), others.stream().map(Announcement::of))
            .toList();
    try {
      return EndReports.with(end, end.outcome(), new DatasetReport(List.copyOf(reads), updates));
    } catch (IllegalArgumentException e) {
      return EndReports.refused(end, e.getMessage() + "; split the task with \"select\"");
    }
  }
}
