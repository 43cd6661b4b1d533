package dev.signalbox.worker.output;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.posix.Libc;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Writes the output of an attempt that does not run under the supervisor, with the same format and
 * limits. To resume, callers replay the log from its start, and bytes already in the file are
 * skipped. Not thread-safe.
 */
public final class OutputWriter implements LogSink, AutoCloseable {
  private static final long DISK_RETRY_MS = 200;

  private final Arena arena = Arena.ofConfined();
  private final Libc libc = new Libc(arena);
  private final MemorySegment buffer = arena.allocate(Sink.BUFFER_BYTES);
  private final OutputFile file;
  private final Stream out;
  private final Stream err;
  private final Stream results;
  private Stream current;
  private int batched;
  private boolean finished;

  /** Stdout, stderr or SQL results, with the number of bytes already in the file. */
  private static final class Stream {
    final Sink sink;
    final Mask mask;
    long written;

    Stream(Sink sink, Collection<String> secrets) {
      this.sink = sink;
      mask = new Mask(secrets);
    }
  }

  /** Opens the file, which need not exist. A notice records what exceeds {@code bytesMax}. */
  public OutputWriter(Path path, long bytesMax, Collection<String> secrets) throws IOException {
    this(path, bytesMax, secrets, 0);
  }

  /** Opens the file for a log that starts at offset {@code from}. */
  public OutputWriter(Path path, long bytesMax, Collection<String> secrets, long from)
      throws IOException {
    file =
        new OutputFile(libc, arena.allocate(FrameCodec.LOG_BYTES_MAX), path.toString(), bytesMax);
    out = new Stream(new Sink.Lines(file, FrameCodec.KIND_STDOUT), secrets);
    err = new Stream(new Sink.Lines(file, FrameCodec.KIND_STDERR), secrets);
    results = new Stream(new Sink.Frames(file), List.of());
    current = out;
    if (Files.exists(path)) {
      resume(path, from);
    }
  }

  private void resume(Path path, long from) throws IOException {
    long length = OutputFile.repair(libc, path.toString());
    boolean cut = false;
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(path)))) {
      in.skipNBytes(Math.min(from, length));
      for (long at = from; at < length; ) {
        int size = in.readInt();
        int storedKind = in.readUnsignedByte();
        int kind = FrameCodec.withoutTime(storedKind);
        if (kind == FrameCodec.KIND_NOTICE) {
          byte[] frame = new byte[size];
          frame[0] = (byte) kind;
          in.readFully(frame, 1, size - 1);
          cut = true;
          finished |=
              FrameCodec.read(new ByteReader(frame)) instanceof Frame.Notice notice
                  && notice.droppedBytes() > 0;
        } else {
          in.skipNBytes(size - 1L);
          if (kind == FrameCodec.KIND_STDOUT || kind == FrameCodec.KIND_STDERR) {
            (kind == FrameCodec.KIND_STDERR ? err : out).written +=
                size - 1L - FrameCodec.timeBytes(storedKind);
          } else {
            results.written += size + 4L;
          }
        }
        at += 4L + size;
      }
    }
    file.resume(length, cut);
  }

  public OutputWriter withTimes(boolean wanted) {
    if (wanted) {
      file.recordTimes(System::currentTimeMillis);
    }
    return this;
  }

  /** Appends a SQL program's encoded results. */
  public void writeResults(byte[] bytes) throws InterruptedException {
    write(results, bytes);
  }

  /** Whether any SQL results were malformed or exceeded the limit. */
  public boolean lostResults() {
    return results.sink.lost();
  }

  @Override
  public void write(StreamKind stream, byte[] bytes, int from, int count)
      throws InterruptedException {
    Stream to = stream == StreamKind.STDERR ? err : out;
    byte[] seen = to.mask.pass(Arrays.copyOfRange(bytes, from, from + count));
    write(to, seen);
  }

  private void write(Stream to, byte[] bytes) throws InterruptedException {
    if (to != current) {
      deliver();
      current = to;
    }
    for (int at = 0; at < bytes.length; ) {
      int room = FrameCodec.LOG_BYTES_MAX - current.sink.held() - batched;
      if (room == 0) {
        deliver();
        continue;
      }
      int taken = Math.min(room, bytes.length - at);
      MemorySegment.copy(bytes, at, buffer, JAVA_BYTE, Sink.DATA_AT + batched, taken);
      batched += taken;
      at += taken;
    }
  }

  /** Treats all further bytes of this stream as new, so none are skipped. */
  public void goOn(StreamKind stream) {
    (stream == StreamKind.STDERR ? err : out).written = 0;
  }

  @Override
  public void flush() throws InterruptedException {
    deliver();
    out.sink.flush(buffer);
    err.sink.flush(buffer);
    awaitDisk();
  }

  @Override
  public long length() {
    return file.length();
  }

  /** Returns the last error on stderr, or an empty string. */
  public String lastError() {
    return file.lastError();
  }

  /** Finishes the file, syncs it to disk and returns its length. */
  public long finish() throws InterruptedException {
    write(out, out.mask.rest());
    write(err, err.mask.rest());
    flush();
    if (!finished) {
      finished = true;
      file.finish();
      awaitDisk();
    }
    if (file.fd() >= 0) {
      libc.fdatasync(file.fd());
    }
    return file.length();
  }

  private void deliver() throws InterruptedException {
    int known = (int) Math.min(current.written, batched);
    current.written -= known;
    if (known > 0 && current == err) {
      file.seen(buffer, Sink.DATA_AT, known);
    }
    int fresh = batched - known;
    batched = 0;
    if (fresh > 0) {
      MemorySegment.copy(buffer, Sink.DATA_AT + known, buffer, Sink.DATA_AT, fresh);
      current.sink.accept(buffer, fresh);
      awaitDisk();
    }
  }

  private void awaitDisk() throws InterruptedException {
    while (file.blocked()) {
      Thread.sleep(DISK_RETRY_MS);
      file.retry();
    }
  }

  @Override
  public void close() {
    file.close();
    arena.close();
  }
}
