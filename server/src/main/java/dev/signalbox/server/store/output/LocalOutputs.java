package dev.signalbox.server.store.output;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers queries from the output files of this server, and maintains their indexes. A partial copy
 * is a prefix of the whole output, so both use the same index. Safe from any thread.
 */
public final class LocalOutputs {
  /** A smaller output is indexed in memory for each query. */
  public static final long INDEXED_BYTES_MIN = 512 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(LocalOutputs.class);
  private static final long SEARCH_NS_MAX = 250_000_000;
  private static final int RANGE_BYTES_MAX = 2 * 1024 * 1024;
  private static final long INDEX_PAUSE_MS = 2;

  /** A query that finds more than this without an index does not take the time to count lines. */
  private static final long COUNTED_BYTES_MAX = 2 * 1024 * 1024;

  private record Output(RunId run, int task, int attempt) {}

  private final OutputStore own;
  private final OutputStore parts;
  private final LongSupplier nanoTime;
  private final Executor background;

  /** The outputs that a thread is indexing, and whether they have grown since it last looked. */
  private final ConcurrentHashMap<Output, Boolean> indexing = new ConcurrentHashMap<>();

  /**
   * @param own whole outputs, those that are written here, and all indexes
   * @param parts partial copies
   */
  public LocalOutputs(
      OutputStore own, OutputStore parts, LongSupplier nanoTime, Executor background) {
    this.background = background;
    this.own = own;
    this.parts = parts;
    this.nanoTime = nanoTime;
  }

  /** Updates the index in the background, so that the first query does not have to. */
  public void grown(RunId run, int task, int attempt, long bytes) {
    Output output = new Output(run, task, attempt);
    if (bytes >= INDEXED_BYTES_MIN && indexing.put(output, true) == null) {
      background.execute(() -> index(output));
    }
  }

  private void index(Output output) {
    try {
      do {
        indexing.put(output, false);
        update(output);
        Thread.sleep(INDEX_PAUSE_MS);
      } while (!indexing.remove(output, false));
    } catch (IOException e) {
      // Queries work without the index, and start another try.
      indexing.remove(output);
      LOG.debug("event=output-not-indexed run={} reason=\"{}\"", output.run(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A missing file is an empty output. */
  public QueryOutputResponse query(QueryOutputRequest request) throws IOException {
    Output output =
        new Output(new RunId(request.getRun()), request.getTask(), request.getAttempt());
    try (FileChannel frames = open(output)) {
      if (request.hasRange()) {
        long size = frames.size();
        long offset = request.getRange().getOffset();
        int bytesMax = Math.clamp(request.getRange().getBytesMax(), 0, RANGE_BYTES_MAX);
        byte[] data = Disk.read(frames, offset, Math.clamp(size - offset, 0, bytesMax));
        return QueryOutputResponse.newBuilder()
            .setSize(size)
            .setData(UnsafeByteOperations.unsafeWrap(data))
            .build();
      }
      try {
        return answer(request, output, frames, frames.size() >= INDEXED_BYTES_MIN);
      } catch (Checkpoints.StaleException e) {
        discardIndex(output);
        return answer(request, output, frames, false);
      }
    }
  }

  private QueryOutputResponse answer(
      QueryOutputRequest request, Output output, FileChannel frames, boolean useIndex)
      throws IOException {
    try (Checkpoints checkpoints = new Checkpoints(frames)) {
      if (useIndex) {
        checkpoints.openForReading(base(output));
      }
      IndexedOutput indexed = new IndexedOutput(frames, checkpoints, COUNTED_BYTES_MAX);
      QueryOutputResponse response = answer(request, indexed);
      if (indexed.unindexedBytes() >= INDEXED_BYTES_MIN) {
        grown(output.run(), output.task(), output.attempt(), indexed.size());
      }
      return response;
    }
  }

  private QueryOutputResponse answer(QueryOutputRequest request, IndexedOutput output)
      throws IOException {
    var response = QueryOutputResponse.newBuilder().setSize(output.size());
    boolean empty = output.end().offset() == 0;
    String notice =
        empty && request.getNotice().isEmpty() ? request.getNoticeIfEmpty() : request.getNotice();
    if (request.getEnded()) {
      output.finish(notice);
    }
    if (request.hasLog()) {
      long startNs = nanoTime.getAsLong();
      BooleanSupplier outOfTime =
          () -> {
            IndexedOutput.letOthersRun();
            return nanoTime.getAsLong() - startNs > SEARCH_NS_MAX;
          };
      LogWindows windows = new LogWindows(output, request.getLog(), outOfTime);
      return response.setLog(windows.read(request.getEnded() ? "" : notice)).build();
    }
    var results =
        new ResultList(output).read(Positions.offset(request.getResults().getPageToken()));
    return response
        .setResults(results.getWarning().isEmpty() ? results.setWarning(notice) : results)
        .build();
  }

  private FileChannel open(Output output) throws IOException {
    // A partial copy may become whole, and move, at any moment.
    for (OutputStore store : List.of(own, parts, own)) {
      try {
        return FileChannel.open(store.path(output.run(), output.task(), output.attempt()));
      } catch (NoSuchFileException e) {
        // It may be in the next store.
      }
    }
    // Reads as an empty output.
    return FileChannel.open(Path.of("/dev/null"));
  }

  private void update(Output output) throws IOException {
    try (FileChannel frames = open(output);
        Checkpoints checkpoints = new Checkpoints(frames)) {
      checkpoints.openForWriting(base(output));
      var _ = new IndexedOutput(frames, checkpoints, Long.MAX_VALUE);
    } catch (Checkpoints.StaleException e) {
      discardIndex(output);
    }
    if (size(output.run(), output.task(), output.attempt()) < 0) {
      // Retention has just deleted the output, and will not come back for its index.
      Checkpoints.delete(base(output));
    }
  }

  private void discardIndex(Output output) throws IOException {
    LOG.info("event=output-index-discarded run={} task={}", output.run(), output.task());
    Checkpoints.delete(base(output));
  }

  private Path base(Output output) {
    return own.base(output.run(), output.task(), output.attempt());
  }

  /** How much of an output is here; -1 if there is no file. */
  public long size(RunId run, int task, int attempt) {
    return Math.max(parts.size(run, task, attempt), own.size(run, task, attempt));
  }
}
