package dev.signalbox.server.raft.replica;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares the replay at start-up with the finished runs in the history. If they disagree, the
 * replay has decided differently than the server that wrote the log, and finished work could run
 * again. The check ends with the last entry that the history covers, before any lease is granted.
 */
final class ReplayCheck {
  private static final int PAGE = 500;

  private final Archive archive;
  private final Consumer<String> contradiction;

  /** The last entry to check; 0 when done. */
  private long lastIndex;

  ReplayCheck(Archive archive, Consumer<String> contradiction) {
    this.archive = archive;
    this.contradiction = contradiction;
    this.lastIndex = archive.durableIndex();
  }

  /** Called after each entry, with the runs that it ended. */
  void applied(State state, List<Run> ended) {
    if (state.index() > lastIndex) {
      return;
    }
    for (Run run : ended) {
      archive
          .find(run.id())
          .filter(recorded -> !summary(recorded).equals(summary(run)))
          .ifPresent(recorded -> report(recorded, summary(run)));
    }
    if (state.index() == lastIndex) {
      lastIndex = 0;
      checkUnfinished(state);
    }
  }

  /**
   * Reports runs that are finished in the archive, but unfinished or missing in the replayed state.
   * Walks both newest first and skips ahead, so the smaller set bounds the cost.
   */
  private void checkUnfinished(State state) {
    List<RunId> page = archive.ids(Long.MAX_VALUE, PAGE);
    while (!page.isEmpty()) {
      for (RunId id : page) {
        Optional<Run> live = state.run(id);
        if (live.isPresent() || id.value() >= state.nextRun()) {
          // The archive may have copied runs that ended later from another server.
          archive
              .find(id)
              .filter(
                  recorded ->
                      recorded.index() <= state.index() && recorded.endedMs() <= state.clockMs())
              .ifPresent(
                  recorded -> report(recorded, live.map(ReplayCheck::summary).orElse("missing")));
        }
      }
      Long next = state.runs().lowerKey(page.getLast().value());
      page = next == null ? List.of() : archive.ids(next + 1, PAGE);
    }
  }

  private static String summary(Run run) {
    return run.state()
        + " (job "
        + run.spec().name()
        + ", log entry "
        + run.index()
        + ", attempts: "
        + run.attemptsTotal()
        + ")";
  }

  private void report(Run recorded, String replayed) {
    contradiction.accept(
        recorded.id()
            + " is "
            + summary(recorded)
            + " in the history, but "
            + replayed
            + " in the replay");
  }
}
