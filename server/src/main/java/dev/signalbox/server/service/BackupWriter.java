package dev.signalbox.server.service;

import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import java.io.IOException;
import java.util.function.Predicate;

/** Produces the bytes of a backup file. Blocks. */
public interface BackupWriter {
  /**
   * Returns normally only after the last piece, or if the client has left.
   *
   * @param client takes the next piece, and returns false if it has left
   */
  void write(BackupRequest request, Predicate<BackupChunk> client) throws IOException;
}
