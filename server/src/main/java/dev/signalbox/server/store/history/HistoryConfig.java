package dev.signalbox.server.store.history;

/**
 * Limits of the history.
 *
 * @param segmentRuns a file becomes read-only when it has this many runs
 * @param pendingRunsMax append blocks when more runs than this are unwritten
 * @param pendingBytesMax append blocks when more bytes than this are unwritten
 * @param readersMax how many files may be open for reading at a time; further readers wait
 * @param lingerMs how long the writer waits for more runs to fill a batch
 */
public record HistoryConfig(
    int segmentRuns, int pendingRunsMax, long pendingBytesMax, int readersMax, long lingerMs) {
  public static final HistoryConfig DEFAULT =
      new HistoryConfig(50_000, 200_000, 128L * 1024 * 1024, 32, 250);

  public HistoryConfig {
    if (segmentRuns < 1 || pendingRunsMax < 1 || pendingBytesMax < 1 || readersMax < 1) {
      throw new IllegalArgumentException("limits of the history are 1 or more");
    }
  }
}
