package dev.signalbox.server.store.output;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.output.OutputCopies.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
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

  /** A query omits line numbers if more bytes than this are unindexed, to save time. */
  private static final long COUNTED_BYTES_MAX = 2 * 1024 * 1024;

  @FunctionalInterface
  interface Index {
    void open(Checkpoints checkpoints) throws IOException;
  }

  private final OutputStore own;
  private final OutputStore parts;
  private final LongSupplier nanoTime;
  private final Executor background;

  /** The outputs being indexed, and whether each has grown since the last indexing pass. */
  private final ConcurrentHashMap<Output, Boolean> indexing = new ConcurrentHashMap<>();

  /**
   * @param own complete outputs, those being written here, and all indexes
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
      // An indexing failure is harmless: queries work without the index, and start indexing again.
      indexing.remove(output);
      LOG.debug("event=output-not-indexed run={} reason=\"{}\"", output.run(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Answers a query from this server's copy of the output. A missing file counts as empty. */
  public QueryOutputResponse query(QueryOutputRequest request) throws IOException {
    return query(request, open(Output.of(request)));
  }

  /** Answers from an open file of this server, and closes it. */
  QueryOutputResponse query(QueryOutputRequest request, ReadableFile frames) throws IOException {
    Output output = Output.of(request);
    LongConsumer unindexed = size -> grown(output.run(), output.task(), output.attempt(), size);
    try (frames) {
      try {
        return answer(request, frames, index -> index.openForReading(base(output)), unindexed);
      } catch (Checkpoints.StaleException e) {
        discardIndex(output);
        return answer(request, frames, _ -> {}, unindexed);
      }
    }
  }

  QueryOutputResponse query(QueryOutputRequest request, ArchivedOutput output) throws IOException {
    try {
      return answer(request, output.frames(), output::openIndex, _ -> {});
    } catch (Checkpoints.StaleException e) {
      return answer(request, output.frames(), _ -> {}, _ -> {});
    }
  }

  /** {@code unindexed} receives the output's size if much of it has no index. */
  private QueryOutputResponse answer(
      QueryOutputRequest request, ReadableFile frames, Index index, LongConsumer unindexed)
      throws IOException {
    long size = frames.size();
    if (request.hasRange()) {
      long offset = request.getRange().getOffset();
      int bytesMax = Math.clamp(request.getRange().getBytesMax(), 0, RANGE_BYTES_MAX);
      byte[] data = frames.read(offset, Math.clamp(size - offset, 0, bytesMax));
      return QueryOutputResponse.newBuilder()
          .setSize(size)
          .setData(UnsafeByteOperations.unsafeWrap(data))
          .build();
    }
    try (Checkpoints checkpoints = new Checkpoints(frames)) {
      if (size >= INDEXED_BYTES_MIN) {
        index.open(checkpoints);
      }
      IndexedOutput indexed = new IndexedOutput(frames, checkpoints, COUNTED_BYTES_MAX);
      QueryOutputResponse response = answer(request, indexed);
      if (indexed.unindexedBytes() >= INDEXED_BYTES_MIN) {
        unindexed.accept(indexed.size());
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

  /** Opens this server's complete or partial copy of an output, or an empty file if it has none. */
  ReadableFile open(Output output) throws IOException {
    // Check "own" twice, because a partial copy may be completed and moved there at any time.
    for (OutputStore store : List.of(own, parts, own)) {
      Optional<ReadableFile> file = store.open(output);
      if (file.isPresent()) {
        return file.get();
      }
    }
    return ReadableFile.empty();
  }

  private void update(Output output) throws IOException {
    try (ReadableFile frames = open(output);
        Checkpoints checkpoints = new Checkpoints(frames)) {
      checkpoints.openForWriting(base(output));
      var _ = new IndexedOutput(frames, checkpoints, Long.MAX_VALUE);
    } catch (Checkpoints.StaleException e) {
      discardIndex(output);
    }
    if (size(output.run(), output.task(), output.attempt()) < 0) {
      // Retention deleted the output meanwhile, so the new index would be orphaned.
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

  /** The size in bytes of this server's copy of an output; -1 if there is no file. */
  public long size(RunId run, int task, int attempt) {
    return Math.max(parts.size(run, task, attempt), own.size(run, task, attempt));
  }
}
