package dev.signalbox.server.store.archive;

import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.bucket.BucketException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** A bucket with pages of two keys, which counts its reads. */
public final class MemoryBucket implements Bucket {
  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  public int reads;
  public boolean down;

  /** The keys that cannot be deleted. */
  public final Set<String> locked = new HashSet<>();

  private void request() throws BucketException {
    if (down) {
      throw new BucketException("down", null);
    }
  }

  @Override
  public long put(String key, long bytesMax, Content content) throws IOException {
    request();
    var out = new ByteArrayOutputStream();
    content.writeTo(out);
    objects.put(key, out.toByteArray());
    return out.size();
  }

  @Override
  public Optional<Item> find(String key) throws IOException {
    return list(key).stream().filter(item -> item.key().equals(key)).findFirst();
  }

  @Override
  public byte[] read(String key, long offset, int length) throws IOException {
    request();
    reads++;
    byte[] data =
        Optional.ofNullable(objects.get(key)).orElseThrow(() -> new NoSuchFileException(key));
    int from = Objects.checkFromIndexSize((int) offset, length, data.length);
    return Arrays.copyOfRange(data, from, from + length);
  }

  @Override
  public List<Item> list(String prefix) throws IOException {
    request();
    return objects.entrySet().stream()
        .filter(each -> each.getKey().startsWith(prefix))
        .map(each -> new Item(each.getKey(), each.getValue().length, 0))
        .toList();
  }

  @Override
  public List<Item> page(String prefix, String afterKey) throws IOException {
    return list(prefix).stream()
        .filter(item -> item.key().compareTo(afterKey) > 0)
        .limit(2)
        .toList();
  }

  @Override
  public void delete(String key) throws IOException {
    request();
    if (locked.contains(key)) {
      throw new BucketException("locked", null);
    }
    objects.remove(key);
  }

  @Override
  public void close() {}
}
