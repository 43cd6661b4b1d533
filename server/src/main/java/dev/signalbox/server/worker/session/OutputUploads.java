package dev.signalbox.server.worker.session;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.worker.background.Uncaught;
import dev.signalbox.worker.output.HeldLog;
import dev.signalbox.worker.session.WorkerContext;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads attempts' output to the session's server as it is written. Each output has one chunk in
 * flight, and data written meanwhile is batched. The file stays until the cluster has recorded the
 * attempt's end, because another server may need it from the start.
 */
final class OutputUploads implements WorkerContext.Copies, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OutputUploads.class);
  private static final int PIECE_BYTES = 512 * 1024;
  private static final long RETRY_MS = 200;

  @FunctionalInterface
  interface Server {
    /** Throws if it is not known whether the piece has arrived. */
    Arrived send(Piece piece) throws IOException;
  }

  record Piece(AttemptKey key, long offset, byte[] data, boolean last) {}

  /** The server's acknowledgement: how many bytes it has, and whether it needs no more. */
  record Arrived(long size, boolean done) {}

  private final Path directory;
  private final Server server;
  private final Map<AttemptKey, Upload> uploads = new ConcurrentHashMap<>();
  private volatile boolean closed;

  OutputUploads(Path directory, Server server) {
    this.directory = directory;
    this.server = server;
  }

  private final class Upload {
    private final AttemptKey key;
    private final CompletableFuture<Void> safe = new CompletableFuture<>();
    private long written;
    private boolean ended;
    private boolean sending;

    private Upload(AttemptKey key) {
      this.key = key;
    }

    private synchronized void grown(long bytes, boolean last) {
      written = Math.max(written, bytes);
      ended |= last;
      if (!sending) {
        sending = true;
        Thread.ofVirtual().name("output-" + key).start(this::send);
      }
    }

    private void send() {
      long sent = 0;
      while (!closed && !safe.isDone()) {
        try {
          Piece piece = next(sent);
          Arrived arrived = server.send(piece);
          sent = arrived.size();
          if (arrived.done()) {
            safe.complete(null);
          }
          awaitMore(sent);
        } catch (IOException e) {
          LOG.debug("event=output-not-sent attempt={} reason=\"{}\"", key, e.toString());
          pause();
        } catch (RuntimeException e) {
          Uncaught.report(e);
          pause();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }

    private synchronized void awaitMore(long sent) throws InterruptedException {
      while (!closed && !safe.isDone() && !ended && written <= sent) {
        wait();
      }
    }

    private Piece next(long sent) throws IOException {
      long until;
      boolean all;
      synchronized (this) {
        until = Math.min(written, sent + PIECE_BYTES);
        all = ended && until == written;
      }
      byte[] data = read(file(key), sent, (int) Math.max(0, until - sent));
      return new Piece(key, sent, data, all && sent + data.length == until);
    }

    private synchronized void wake() {
      notifyAll();
    }
  }

  private static byte[] read(Path file, long offset, int count) throws IOException {
    if (count == 0) {
      return new byte[0];
    }
    try (FileChannel in = FileChannel.open(file)) {
      return Disk.read(in, offset, count);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The attempt's output file, named by its fencing token, which is unique in the cluster. */
  Path file(AttemptKey key) {
    return directory.resolve(key.fence() + ".frames");
  }

  /** Deletes the output files of all attempts except the given ones. */
  void retain(List<AttemptKey> keys) throws IOException {
    List<Path> retained = keys.stream().map(this::file).toList();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
      for (Path file : all) {
        if (!retained.contains(file)
            && retained.stream().map(HeldLog::of).noneMatch(file::equals)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  @Override
  public void grown(AttemptKey key, long bytes) {
    grown(key, bytes, false);
  }

  private Upload grown(AttemptKey key, long bytes, boolean last) {
    Upload upload = uploads.computeIfAbsent(key, Upload::new);
    upload.grown(bytes, last);
    upload.wake();
    return upload;
  }

  /** Completes when the server has the whole output. */
  @Override
  public CompletionStage<Void> copied(AttemptKey key, long bytes) {
    return bytes == 0 ? CompletableFuture.completedStage(null) : grown(key, bytes, true).safe;
  }

  /** Stops the attempt's upload and deletes its output file. */
  void forget(AttemptKey key) {
    Upload upload = uploads.remove(key);
    if (upload != null) {
      upload.safe.complete(null);
      upload.wake();
    }
    try {
      Files.deleteIfExists(file(key));
    } catch (IOException e) {
      LOG.warn("event=output-not-deleted attempt={}", key, e);
    }
  }

  @Override
  public void close() {
    closed = true;
    uploads.values().forEach(Upload::wake);
  }
}
