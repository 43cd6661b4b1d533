package dev.signalbox.server.store;

import com.google.common.collect.Streams;
import dev.signalbox.core.dataset.Holds;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.failure.ForgetFailures;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.note.ChangeNote;
import dev.signalbox.core.note.RunNotes;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.RunHistory;
import java.util.List;
import java.util.Optional;

/** Finds the notes and unresolved failures whose runs retention has deleted. */
final class NoteExpiry {
  private static final int PER_ROUND_MAX = 1_000;

  private NoteExpiry() {}

  /** A missing run that is too recent to have expired means damage, so its notes stay. */
  static List<Command> deletions(RunNotes notes, RunHistory history, long expiredBeforeMs) {
    if (!history.isComplete()) {
      return List.of();
    }
    return Streams.stream(notes.all())
        .filter(note -> note.runCreatedMs() < expiredBeforeMs && !exists(note.run(), history))
        .limit(PER_ROUND_MAX)
        .<Command>map(note -> new ChangeNote(note.deleted()))
        .toList();
  }

  /** A failure that a dataset still has outlives its run. */
  static Optional<Command> failures(
      Failures failures, Holds holds, RunHistory history, long expiredBeforeMs) {
    List<Long> runs =
        failures.all().stream()
            .filter(each -> history.isComplete() && each.endedMs() < expiredBeforeMs)
            .filter(each -> !holds.hasFailed(each.run()) && !exists(each.work().id(), history))
            .limit(PER_ROUND_MAX)
            .map(Failure::run)
            .toList();
    return runs.isEmpty() ? Optional.empty() : Optional.of(new ForgetFailures(runs));
  }

  /** Checks the id list first, which avoids decoding the whole run. */
  private static boolean exists(RunId run, RunHistory history) {
    return history.ids(run.value() + 1, 1).contains(run) || history.find(run).isPresent();
  }
}
