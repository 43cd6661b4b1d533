package dev.signalbox.server.ops.backup;

import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A directory or bucket path that holds backups, which are named by their start time. */
abstract class BackupStore implements AutoCloseable {
  /** The suffix of a marker file beside an incomplete backup. S3 objects cannot be renamed. */
  static final String INCOMPLETE = ".incomplete.txt";

  private static final int NOTE_BYTES_MAX = 64 << 10;
  private static final String MANUAL = "-manual";
  private static final String PREFIX = "signalbox-";
  private static final String NAME =
      PREFIX + "\\d{8}T\\d{6}\\.\\d{3}Z(" + MANUAL + ")?\\.backup(\\.age)?";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Supplies the S3 settings. Called only if the location is a bucket. */
  interface S3Settings {
    S3Config get() throws IOException;
  }

  static boolean isBucket(String location) {
    return location.startsWith("s3://");
  }

  static BackupStore open(String location, S3Settings s3) throws IOException {
    return isBucket(location)
        ? new InBucket(Bucket.connect(s3.get(), BucketUrl.parse(location)))
        : new InDirectory(Path.of(location));
  }

  static String name(Instant time, boolean manual, boolean encrypted) {
    return PREFIX
        + TIME.format(time)
        + (manual ? MANUAL : "")
        + ".backup"
        + (encrypted ? ".age" : "");
  }

  /** Stores all of the content or nothing, and returns its size. */
  abstract long put(String name, Bucket.Content content) throws IOException;

  /** Lists the names with the prefix, in ascending order. */
  abstract List<String> names(String prefix) throws IOException;

  abstract InputStream read(String name) throws IOException;

  abstract void delete(String name) throws IOException;

  @Override
  public void close() {}

  /**
   * The backup that a restore uses.
   *
   * @param complete the name of the newest complete backup
   * @param passedOver the name and missing content of each newer backup, newest first
   */
  record Newest(Optional<String> complete, List<String> passedOver) {}

  Newest newest() throws IOException {
    var all = new LinkedHashSet<>(names(PREFIX));
    List<String> passedOver = new ArrayList<>();
    for (String name : all.reversed()) {
      if (name.matches(NAME)) {
        if (!all.contains(name + INCOMPLETE)) {
          return new Newest(Optional.of(name), passedOver);
        }
        passedOver.add(name + ", which " + lack(name));
      }
    }
    return new Newest(Optional.empty(), passedOver);
  }

  /** What an incomplete backup lacks. An unreadable marker must not prevent another's restore. */
  private String lack(String name) {
    try (InputStream in = read(name + INCOMPLETE)) {
      String note = new String(in.readNBytes(NOTE_BYTES_MAX), StandardCharsets.UTF_8);
      return "lacks " + note.strip().replace("\n", "; ").replaceAll("\\p{Cc}", " ");
    } catch (IOException e) {
      return "is incomplete; its note cannot be read: " + Backups.reason(e);
    }
  }

  /**
   * Deletes old backups. Scheduled, manual and incomplete backups are counted separately, so that
   * neither failures nor a caller with the {@code backup} role can displace good backups.
   *
   * @param latest is retained even if the clock has gone back
   * @throws IOException if a backup cannot be deleted, after the others have been tried
   */
  void prune(int keep, String latest) throws IOException {
    var all = new LinkedHashSet<>(names(PREFIX));
    all.addLast(latest);
    Map<String, Integer> counts = new HashMap<>();
    List<IOException> rejections = new ArrayList<>();
    for (String name : all.reversed()) {
      String series =
          all.contains(name + INCOMPLETE) ? INCOMPLETE : name.contains(MANUAL) ? MANUAL : "";
      if (name.matches(NAME) && counts.merge(series, 1, Integer::sum) > keep) {
        try {
          delete(name);
          if (series.equals(INCOMPLETE)) {
            delete(name + INCOMPLETE);
          }
        } catch (IOException e) {
          rejections.add(e);
        }
      }
    }
    if (!rejections.isEmpty()) {
      throw rejections.getFirst();
    }
  }

  private static final class InBucket extends BackupStore {
    private final Bucket bucket;

    InBucket(Bucket bucket) {
      this.bucket = bucket;
    }

    @Override
    long put(String name, Bucket.Content content) throws IOException {
      return bucket.put(name, content);
    }

    @Override
    List<String> names(String prefix) throws IOException {
      return bucket.list(prefix).stream().map(Bucket.Item::key).toList();
    }

    @Override
    InputStream read(String name) throws IOException {
      return bucket.open(name);
    }

    @Override
    void delete(String name) throws IOException {
      bucket.delete(name);
    }

    @Override
    public void close() {
      bucket.close();
    }
  }

  /** The directory is never created, because a missing one may be a missing mount. */
  private static final class InDirectory extends BackupStore {
    private static final String PARTIAL = ".part";
    private final Path directory;

    InDirectory(Path directory) {
      this.directory = directory;
    }

    @Override
    long put(String name, Bucket.Content content) throws IOException {
      Path partial = Files.createFile(directory.resolve(name + PARTIAL), Disk.mode("rw-------"));
      try {
        try (OutputStream out = Files.newOutputStream(partial, LinkOption.NOFOLLOW_LINKS)) {
          content.writeTo(out);
        }
        Disk.sync(partial);
        Path whole = Files.move(partial, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        Disk.sync(directory);
        return Files.size(whole);
      } finally {
        Files.deleteIfExists(partial);
      }
    }

    @Override
    void prune(int keep, String latest) throws IOException {
      super.prune(keep, latest);
      for (String name : names(PREFIX)) {
        // Deletes partial files that a crashed server left behind.
        if (name.matches(NAME + Pattern.quote(PARTIAL)) && name.compareTo(latest) < 0) {
          delete(name);
        }
      }
    }

    @Override
    List<String> names(String prefix) throws IOException {
      try (Stream<Path> files = Files.list(directory)) {
        return files
            .map(each -> each.getFileName().toString())
            .filter(name -> name.startsWith(prefix))
            .sorted()
            .toList();
      }
    }

    @Override
    InputStream read(String name) throws IOException {
      return Files.newInputStream(directory.resolve(name));
    }

    @Override
    void delete(String name) throws IOException {
      Files.deleteIfExists(directory.resolve(name));
    }
  }
}
