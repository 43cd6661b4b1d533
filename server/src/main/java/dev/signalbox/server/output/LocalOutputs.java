package dev.signalbox.server.output;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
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
  private static final int LOCKS = 64;

  private record Output(RunId run, int task, int attempt) {}

  private interface Reader<T> {
    T read(IndexedOutput output) throws IOException;
  }

  private final OutputStore own;
  private final OutputStore parts;
  private final LongSupplier nanoTime;
  private final List<ReentrantLock> locks =
      IntStream.range(0, LOCKS).mapToObj(_ -> new ReentrantLock(true)).toList();

  /** The outputs that a thread is indexing, and whether they have grown since it last looked. */
  private final ConcurrentHashMap<Output, Boolean> indexing = new ConcurrentHashMap<>();

  /**
   * @param own whole outputs, those that are written here, and all indexes
   * @param parts partial copies
   */
  public LocalOutputs(OutputStore own, OutputStore parts, LongSupplier nanoTime) {
    this.own = own;
    this.parts = parts;
    this.nanoTime = nanoTime;
  }

  /** Updates the index in the background, so that the first query does not have to. */
  public void grown(RunId run, int task, int attempt, long bytes) {
    Output output = new Output(run, task, attempt);
    if (bytes >= INDEXED_BYTES_MIN && indexing.put(output, true) == null) {
      Thread.ofVirtual().name("index-" + run).start(() -> index(output));
    }
  }

  private void index(Output output) {
    try {
      do {
        indexing.put(output, false);
        try (FileChannel frames = open(output)) {
          var _ = read(output, frames, IndexedOutput::size);
        }
        Thread.sleep(INDEX_PAUSE_MS);
      } while (!indexing.remove(output, false));
    } catch (IOException e) {
      // The next query builds the index, or reports the error.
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
      return read(output, frames, indexed -> answer(request, indexed));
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

  private <T> T read(Output output, FileChannel frames, Reader<T> reader) throws IOException {
    try {
      return read(output, frames, reader, false);
    } catch (Checkpoints.StaleException e) {
      LOG.info("event=output-index-rebuilt run={} task={}", output.run(), output.task());
      return read(output, frames, reader, true);
    }
  }

  private <T> T read(Output output, FileChannel frames, Reader<T> reader, boolean rebuild)
      throws IOException {
    try (Checkpoints checkpoints = new Checkpoints(frames)) {
      return reader.read(
          frames.size() < INDEXED_BYTES_MIN
              ? new IndexedOutput(frames, checkpoints)
              : update(output, frames, checkpoints, rebuild));
    }
  }

  private IndexedOutput update(
      Output output, FileChannel frames, Checkpoints checkpoints, boolean rebuild)
      throws IOException {
    Path base = own.base(output.run(), output.task(), output.attempt());
    ReentrantLock lock = locks.get(Math.floorMod(output.hashCode(), LOCKS));
    lock.lock();
    try {
      if (rebuild) {
        Checkpoints.delete(base);
      }
      checkpoints.attach(base);
      if (size(output.run(), output.task(), output.attempt()) < 0) {
        // Retention has just deleted the output, and will not come back for its index.
        Checkpoints.delete(base);
      }
      return new IndexedOutput(frames, checkpoints);
    } finally {
      lock.unlock();
    }
  }

  /** How much of an output is here; -1 if there is no file. */
  public long size(RunId run, int task, int attempt) {
    return Math.max(parts.size(run, task, attempt), own.size(run, task, attempt));
  }
}
