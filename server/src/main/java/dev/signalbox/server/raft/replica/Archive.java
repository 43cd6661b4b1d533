package dev.signalbox.server.raft.replica;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.search.RunSet;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Where finished runs go. What was appended can be read at once, and is durable some time later.
 */
public interface Archive {
  /**
   * Takes the runs that an entry has ended. Called by the applying thread only; an index that is
   * durable already is ignored, so a replay does no harm.
   */
  void append(long index, List<Run> ended);

  /** Everything up to this index is durable. */
  long durableIndex();

  Optional<Run> find(RunId run);

  /** The assets that a finished run refers to; the reference itself if they are not here. */
  default Assets findAssets(Assets reference) {
    return reference;
  }

  /** The runs below the id, newest first. */
  List<RunId> ids(long beforeId, int limit);

  /** The runs that have been appended so far, for any filter. May read a disk. */
  RunSet snapshot();

  long count();

  /**
   * Makes all that has been appended durable, against a power loss too: the log is about to forget
   * it. May take its time.
   */
  void flush() throws IOException;

  /** Whether runs have ended that it never heard of: other members may know them. */
  default boolean lacksRuns() {
    return false;
  }

  /** The log has what came after this entry, and nothing before it. */
  void logBegins(long index);
}
