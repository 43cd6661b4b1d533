package dev.signalbox.cli.command.job;

import dev.signalbox.cli.text.Cells;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile.Result.Good;
import dev.signalbox.sql.lineage.TableUse;
import dev.signalbox.sql.split.Dialect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds scheduled jobs that read a table which another one writes, and do not come after it. */
final class AfterHints {
  private record Table(String datasource, String name) {}

  private final Map<String, Good> jobs = new TreeMap<>();

  void add(Good job) {
    if (!job.schedule().isNone()) {
      jobs.put(job.spec().name(), job);
    }
  }

  /** A line for each need that the jobs do not state. */
  List<String> hints() {
    if (jobs.size() < 2) {
      return List.of();
    }
    Map<Table, Set<String>> readers = new LinkedHashMap<>();
    Map<Table, Set<String>> writers = new LinkedHashMap<>();
    jobs.forEach(
        (name, job) -> {
          for (TaskSpec task : job.spec().tasks()) {
            if (task.action() instanceof Action.Sql sql) {
              // Only servers know what kind of database a name stands for.
              TableUse use =
                  TableUse.of(sql.text(), Dialect.ofUrl(sql.datasource()).orElse(Dialect.DUCKDB));
              index(readers, sql.datasource(), use.reads(), name);
              index(writers, sql.datasource(), use.writes(), name);
              CopySpec copy = task.get(TaskOption.COPY);
              if (!copy.table().isEmpty()) {
                index(
                    writers,
                    copy.datasource(),
                    TableUse.of("delete from " + copy.table(), Dialect.DUCKDB).writes(),
                    name);
              }
            }
          }
        });
    return readers.entrySet().stream()
        .flatMap(
            read ->
                hints(read.getKey(), read.getValue(), writers.getOrDefault(read.getKey(), Set.of()))
                    .stream())
        .toList();
  }

  private List<String> hints(Table table, Set<String> readers, Set<String> writers) {
    List<String> hints = new ArrayList<>();
    for (String reader : readers) {
      for (String writer : writers) {
        // What a job writes itself is mostly its own scratch table; the opposite order is a choice.
        if (!writers.contains(reader)
            && !comesAfter(reader, writer)
            && !comesAfter(writer, reader)) {
          hints.add(
              "hint: %s reads %s, which %s writes; to wait for it, add to %s: after: [%s]"
                  .formatted(reader, Cells.printable(table.name()), writer, reader, writer));
        }
      }
    }
    return hints;
  }

  private static void index(
      Map<Table, Set<String>> index, String datasource, Set<String> tables, String job) {
    for (String table : tables) {
      index.computeIfAbsent(new Table(datasource, table), any -> new TreeSet<>()).add(job);
    }
  }

  private boolean comesAfter(String job, String other) {
    Set<String> seen = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(job));
    while (!open.isEmpty()) {
      Good next = jobs.get(open.remove());
      if (next != null) {
        next.schedule().after().jobs().stream().filter(seen::add).forEach(open::add);
      }
    }
    return seen.contains(other);
  }
}
