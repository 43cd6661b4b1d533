package dev.signalbox.server.raft.replica;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.search.RunSet;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Stores finished runs. An appended run is readable at once, and becomes durable later. */
public interface Archive {
  /**
   * Stores the runs that ended in the log entry at this index. Called only by the apply thread. An
   * index that is already durable is ignored, so a replay is harmless.
   */
  void append(long index, List<Run> ended);

  /** Everything up to this index is durable. */
  long durableIndex();

  Optional<Run> find(RunId run);

  /** Loads a finished run's assets. Returns the reference unchanged if they are missing. */
  default Assets findAssets(Assets reference) {
    return reference;
  }

  /** Lists run ids lower than {@code beforeId}, newest first. */
  List<RunId> ids(long beforeId, int limit);

  /** A searchable snapshot of the runs appended so far. May read from disk. */
  RunSet snapshot();

  long count();

  /** Syncs all appended runs to disk, before the log is truncated. May block. */
  void flush() throws IOException;

  /** Whether this archive is missing finished runs, which other servers may have. */
  default boolean lacksRuns() {
    return false;
  }

  /** Notifies the archive that the log has only the entries after this index. */
  void logBegins(long index);
}
