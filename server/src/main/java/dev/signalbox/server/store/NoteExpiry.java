package dev.signalbox.server.store;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNotes;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.RunHistory;
import java.util.List;

/** Finds the notes whose runs retention has deleted. */
final class NoteExpiry {
  private static final int PER_ROUND_MAX = 1_000;

  private NoteExpiry() {}

  /**
   * Returns commands that delete the notes of expired runs. If a run is missing but too recent to
   * have expired, the history is damaged, and the run's notes are kept.
   */
  static List<Command> deletions(RunNotes notes, RunHistory history, long expiredBeforeMs) {
    if (!history.isComplete()) {
      return List.of();
    }
    return notes
        .all()
        .filter(note -> note.runCreatedMs() < expiredBeforeMs && !exists(note.run(), history))
        .limit(PER_ROUND_MAX)
        .<Command>map(note -> new ChangeNote(note.deleted()))
        .toList();
  }

  /**
   * Whether the run still exists. Checks the id list first, which avoids decoding the whole run.
   */
  private static boolean exists(RunId run, RunHistory history) {
    return history.ids(run.value() + 1, 1).contains(run) || history.find(run).isPresent();
  }
}
