package dev.signalbox.server.platform.bucket;

import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import dev.signalbox.spi.Extensions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;

/**
 * The objects below a path of a bucket. Keys are relative to that path. Calls block, retry briefly,
 * and are safe from any thread. A failed request throws {@link BucketException}, and reading a
 * missing object {@link java.nio.file.NoSuchFileException}.
 */
public interface Bucket extends AutoCloseable {
  /** Loads the S3 client, but sends no request. */
  static Bucket connect(S3Config config, BucketUrl url) throws IOException {
    return Extensions.require(BucketExtension.class).connect(config, url);
  }

  record Item(String key, long bytes, long modifiedMs) {}

  /** Writes the content of an object. It may close the stream. */
  @FunctionalInterface
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Creates or replaces an object of up to 625 GiB, with one upload part in memory at a time.
   * Nothing is stored if {@code content} throws.
   *
   * @param bytesMax an upper bound on the size; a lower value allows smaller parts
   * @return the object's size
   */
  long put(String key, long bytesMax, Content content) throws IOException;

  /** Stores content of unknown size, which needs the largest upload parts. */
  default long put(String key, Content content) throws IOException {
    return put(key, Long.MAX_VALUE, content);
  }

  Optional<Item> find(String key) throws IOException;

  /** Returns exactly {@code length} bytes, which the object must have. */
  byte[] read(String key, long offset, int length) throws IOException;

  /** The objects whose keys start with the prefix, in the order of their keys. */
  List<Item> list(String prefix) throws IOException;

  /** The page after a key, or the first page for an empty key. The list is empty at the end. */
  List<Item> page(String prefix, String afterKey) throws IOException;

  /** Succeeds if the object does not exist. */
  void delete(String key) throws IOException;

  /** Streams a whole object. The stream fails rather than ends early. */
  default InputStream open(String key) throws IOException {
    return new RangeStream(
        this, find(key).orElseThrow(() -> new NoSuchFileException(this + "/" + key)));
  }

  @Override
  void close();
}
