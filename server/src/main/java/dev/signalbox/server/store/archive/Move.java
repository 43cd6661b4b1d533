package dev.signalbox.server.store.archive;

import java.io.IOException;

/** A file that is due to move to the bucket. {@code stem} is its key without the version. */
public record Move(String stem, long bytes, Action action) {
  /** Uploads the file if needed, deletes the local copy, and returns the bytes uploaded. */
  @FunctionalInterface
  public interface Action {
    long run(OwnDirectory to) throws IOException;
  }
}
