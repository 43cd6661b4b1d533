package dev.signalbox.server.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** Writes one copy of the state; called at most once, on another thread than the applier's. */
@FunctionalInterface
public interface SnapshotWriter {
  /**
   * Writes files and subdirectories into an empty directory. The log then adds checksums, syncs the
   * snapshot and publishes it. After a failure, older snapshots remain, and the log retries later
   * with a newer copy.
   */
  void write(Path dir) throws IOException;
}
