package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Optional;

/**
 * The unresolved failures that have left no dataset unfinished. A repair would repeat their
 * successful tasks too, so it only names them.
 */
record OtherFailures(DatasetFacts state, RepairPlan.Scope scope) {
  Optional<String> note(RegisteredJob job) {
    // Merged failures have one hold for many runs, and their own note.
    boolean merged = state.datasets().holds().failuresOf(job.name()).anyMatch(Hold::isMerged);
    long count = merged ? 0 : state.failures().of(job.name()).filter(this::isLeftOut).count();
    return Optional.of(
            "has %d failed %s that no dataset waits for; run: signalbox retry --failed --unresolved --name %s"
                .formatted(count, count == 1 ? "run" : "runs", job.name()))
        .filter(_ -> count > 0);
  }

  private boolean isLeftOut(Failure failure) {
    DataWindow window = failure.work().purpose().window();
    return failure.status() != Failure.Status.REDONE
        && !state.datasets().holds().hasFailed(failure.run())
        && (window == null || window.overlaps(scope.fromMs(), scope.toMs()));
  }
}
