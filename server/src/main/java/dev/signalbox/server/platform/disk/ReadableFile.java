package dev.signalbox.server.platform.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Bytes with random access: a local file, a file of another server, or an object in a bucket. */
public interface ReadableFile extends Closeable {
  long size() throws IOException;

  /** Reads from the offset until the buffer is full or the file ends. */
  void fill(long offset, ByteBuffer into) throws IOException;

  /** Returns fewer bytes than the count only if the file ends. */
  default byte[] read(long offset, int count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(count);
    fill(offset, buffer);
    return buffer.hasRemaining()
        ? Arrays.copyOf(buffer.array(), buffer.position())
        : buffer.array();
  }

  /** As {@link #read}, but allocates only as much as the file has. */
  default byte[] readAtMost(long offset, int bytesMax) throws IOException {
    return read(offset, Math.clamp(size() - offset, 0, bytesMax));
  }

  /** Returns the number of bytes copied. */
  default long copyTo(OutputStream out) throws IOException {
    long offset = 0;
    for (byte[] data = readAtMost(0, 1 << 20);
        data.length > 0;
        data = readAtMost(offset, 1 << 20)) {
      out.write(data);
      offset += data.length;
    }
    return offset;
  }

  @Override
  default void close() throws IOException {}

  /** Empty if the file does not exist. It stays readable if it is deleted later. */
  static Optional<ReadableFile> open(Path file) throws IOException {
    try {
      return Optional.of(of(FileChannel.open(file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  static ReadableFile of(FileChannel channel) {
    return new ReadableFile() {
      @Override
      public long size() throws IOException {
        return channel.size();
      }

      @Override
      public void fill(long offset, ByteBuffer into) throws IOException {
        Disk.fill(channel, offset, into);
      }

      @Override
      public void close() throws IOException {
        channel.close();
      }
    };
  }

  /** Reads byte ranges from a source of fixed size. */
  @FunctionalInterface
  interface Ranges {
    /** Returns from 1 to {@code count} bytes. The range is inside the file. */
    ByteBuffer read(long offset, int count) throws IOException;
  }

  static ReadableFile of(long size, Ranges ranges) {
    return new ReadableFile() {
      @Override
      public long size() {
        return size;
      }

      @Override
      public void fill(long offset, ByteBuffer into) throws IOException {
        long at = offset;
        while (into.hasRemaining() && at < size) {
          ByteBuffer data = ranges.read(at, (int) Math.min(into.remaining(), size - at));
          at += data.remaining();
          into.put(data);
        }
      }
    };
  }

  static ReadableFile empty() {
    return of(0, (_, count) -> ByteBuffer.allocate(count));
  }
}
