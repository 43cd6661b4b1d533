package dev.signalbox.server.store.output;

import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.disk.ReadableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Local copies of outputs written elsewhere: fetched on demand from other servers, or sent by
 * connected workers. A partial copy is always a prefix of the output. Only complete copies move to
 * this server's own store.
 */
final class OutputCopies {
  private static final int PIECE_BYTES = 1024 * 1024;
  private static final int LOCKS = 64;

  private final OutputStore own;
  private final OutputStore parts;
  private final LocalOutputs indexes;
  private final Object[] locks = IntStream.range(0, LOCKS).mapToObj(i -> new Object()).toArray();

  OutputCopies(OutputStore own, OutputStore parts, LocalOutputs indexes) {
    this.indexes = indexes;
    this.own = own;
    this.parts = parts;
  }

  OutputStore own() {
    return own;
  }

  OutputStore parts() {
    return parts;
  }

  record Output(RunId run, int task, int attempt) {
    static Output of(QueryOutputRequest request) {
      return new Output(new RunId(request.getRun()), request.getTask(), request.getAttempt());
    }

    /** Empty if the run does not have the attempt yet. */
    Optional<Attempt> in(Run found) {
      return (task < found.tasks().size() && attempt <= found.task(task).attempts().size())
          ? Optional.of(found.task(task).attempts().get(attempt - 1))
          : Optional.empty();
    }
  }

  /** A chunk read from another server. {@code whole} means that it ends the output. */
  record Piece(byte[] data, boolean whole) {}

  /** Reads output from another server. */
  @FunctionalInterface
  interface Source {
    Piece read(long offset, int bytesMax) throws IOException;
  }

  /** Copies the available output up to an offset, and returns the store that has the copy. */
  OutputStore fetch(Output output, long until, Source source) throws IOException {
    synchronized (lock(output)) {
      // Another thread may have completed the copy in the meantime.
      long size = own.size(output.run(), output.task(), output.attempt());
      if (size >= 0) {
        return own;
      }
      // Read first: this throws if the output has moved, and must leave no empty file behind.
      Piece piece =
          source.read(
              Math.max(0, parts.size(output.run(), output.task(), output.attempt())), PIECE_BYTES);
      Path file = parts.file(output.run(), output.task(), output.attempt());
      try (FileChannel out =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        grown(output, Disk.append(out, piece.data(), 0));
        while (piece.data().length > 0 && !piece.whole() && out.size() < until) {
          piece = source.read(out.size(), PIECE_BYTES);
          grown(output, Disk.append(out, piece.data(), 0));
        }
        if (!piece.whole()) {
          return parts;
        }
        out.force(false);
      }
      complete(output, file);
      return own;
    }
  }

  /** Fetches and opens a copy under one lock, so that it cannot be moved in between. */
  Optional<ReadableFile> open(Output output, long until, Source source) throws IOException {
    synchronized (lock(output)) {
      return fetch(output, until, source).open(output);
    }
  }

  /** Deletes this server's files of an output, unless they are longer than the archived copy. */
  void release(Output output, long archivedBytes) throws IOException {
    synchronized (lock(output)) {
      if (indexes.size(output.run(), output.task(), output.attempt()) <= archivedBytes) {
        parts.remove(output);
        own.remove(output);
      }
    }
  }

  /** Appends a worker's data, unless that would leave a gap. Returns the stored size. */
  long append(Output output, long offset, byte[] data, boolean last) throws IOException {
    synchronized (lock(output)) {
      long whole = own.size(output.run(), output.task(), output.attempt());
      if (whole >= 0) {
        return whole;
      }
      Path file = parts.file(output.run(), output.task(), output.attempt());
      long size;
      try (FileChannel out =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        size = out.size();
        if (size < offset || size > offset + data.length) {
          return size;
        }
        size = Disk.append(out, data, (int) (size - offset));
        grown(output, size);
        if (!last) {
          return size;
        }
        out.force(false);
      }
      complete(output, file);
      return size;
    }
  }

  private void grown(Output output, long size) {
    indexes.grown(output.run(), output.task(), output.attempt(), size);
  }

  private Object lock(Output output) {
    return locks[Math.floorMod(output.hashCode(), LOCKS)];
  }

  private void complete(Output output, Path file) throws IOException {
    Files.move(
        file,
        own.file(output.run(), output.task(), output.attempt()),
        StandardCopyOption.ATOMIC_MOVE);
  }
}
