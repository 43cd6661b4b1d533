package dev.signalbox.server.store.archive;

import java.io.IOException;

/**
 * A file that is due to move to the bucket.
 *
 * @param stem its key without the version
 * @param bytes its size
 */
public record Move(String stem, long bytes, Action action) {
  /** Uploads the file if needed, deletes the local copy, and returns the bytes uploaded. */
  @FunctionalInterface
  public interface Action {
    long run(OwnDirectory to) throws IOException;
  }
}
