package dev.signalbox.jobfile;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FinalTables;
import dev.signalbox.core.job.IfExists;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.TaskGraph;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.jobfile.keys.TriggerKeys;
import java.util.Optional;

/** Finds tasks with which one file can take the place of another. */
final class FileHints {
  private FileHints() {}

  static Optional<String> of(JobFile.Result.Good job, TaskSpec task) {
    if (task.action() instanceof Action.Extension own && own.removesFiles()) {
      return unloadedFiles(job.spec().tasks(), task, own.settings().getOrDefault("from", ""))
          .or(
              () ->
                  Optional.of(
                          "the move replaces a file of the same name in \"to\"; set \"if-exists\" to keep-both, fail or replace")
                      .filter(_ -> !own.settings().containsKey(IfExists.KEY)));
    }
    boolean overlaps =
        job.schedule().on().event().endsWith(TriggerKeys.WATCHER_SUFFIX)
            && job.spec().limits().atMost() != 1;
    return Optional.of(
            "runs can overlap, so a file can overwrite its correction; set \"time-column\" in \"load\", or \"concurrency: 1\"")
        .filter(_ -> overlaps && FinalTables.mergesInAnyOrder(task));
  }

  private static Optional<String> unloadedFiles(TaskGraph tasks, TaskSpec move, String from) {
    return Optional.of(tasks.place(move.name()))
        .filter(at -> at >= 0 && from.matches(".*([*?].*|/)"))
        .flatMap(at -> KnownFiles.loadBeforeProgram(tasks, at))
        .filter(load -> Location.textsOf(load).contains(from))
        .map(
            load ->
                "the pattern can take files that arrive after the load; move ${tasks.%s.files} instead"
                    .formatted(load.name()));
  }
}
