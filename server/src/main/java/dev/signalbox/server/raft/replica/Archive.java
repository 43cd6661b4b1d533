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
   * Takes the runs that an entry has ended. Called by the applying thread only; an index that is
   * durable already is ignored, so a replay does no harm.
   */
  void append(long index, List<Run> ended);

  /** Everything up to this index is durable. */
  long durableIndex();

  Optional<Run> find(RunId run);

  /** Resolves a finished run's asset reference. Returns the reference if the assets are missing. */
  default Assets findAssets(Assets reference) {
    return reference;
  }

  /** The runs below the id, newest first. */
  List<RunId> ids(long beforeId, int limit);

  /** The runs that have been appended so far, for any filter. May read a disk. */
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
