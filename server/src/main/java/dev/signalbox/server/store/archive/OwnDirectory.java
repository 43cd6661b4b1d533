package dev.signalbox.server.store.archive;

import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.bucket.BucketException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The cluster's bucket directory. All writes and deletions pass here, with relative keys. */
public record OwnDirectory(Bucket bucket, String id) {
  /** An object whose presence confirms that a server is configured with the right bucket. */
  private static final String MARKER = "/cluster";

  public void create() throws IOException {
    bucket.put(
        id + MARKER,
        out -> out.write("Signalbox needs this object.\n".getBytes(StandardCharsets.UTF_8)));
  }

  public void requireExists() throws IOException {
    if (bucket.find(id + MARKER).isEmpty()) {
      throw new BucketException(
          this
              + MARKER
              + " does not exist, so archive.url or s3.endpoint does not lead to this cluster's objects",
          null);
    }
  }

  /** The highest version among the keys with this prefix; -1 if there is none. */
  public long version(String stem) throws IOException {
    return bucket.list(id + "/" + stem).stream()
        .mapToLong(item -> ObjectKeys.version(item.key()))
        .max()
        .orElse(-1);
  }

  public long put(String stem, long version, long bytesMax, Bucket.Content content)
      throws IOException {
    return bucket.put(id + "/" + stem + version, bytesMax, content);
  }

  public List<String> page(String prefix, String afterKey) throws IOException {
    return bucket.page(id + "/" + prefix, afterKey.isEmpty() ? "" : id + "/" + afterKey).stream()
        .map(item -> item.key().substring(id.length() + 1))
        .toList();
  }

  public void delete(String key) throws IOException {
    bucket.delete(id + "/" + key);
  }

  @Override
  public String toString() {
    return bucket + "/" + id;
  }
}
