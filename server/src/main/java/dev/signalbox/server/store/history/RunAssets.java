package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.run.Run;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Stores the assets (bundled files) of registered jobs' finished runs; the history has only their
 * ids. Each set of assets is one file, whose modification time is that of its last use.
 */
final class RunAssets {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

  private final Path directory;
  private final Map<String, Assets> unwritten = new ConcurrentHashMap<>();

  RunAssets(Path directory) {
    this.directory = directory;
  }

  /** Runs on the Raft apply thread, so it must do no disk I/O. */
  void add(Run run) {
    if (run.submission().origin().version() > 0) {
      Assets.forEach(
          run.spec(),
          assets -> {
            if (assets.isWhole() && ID.matcher(assets.id()).matches()) {
              unwritten.put(assets.id(), assets);
            }
          });
    }
  }

  synchronized void flush() throws IOException {
    for (Assets assets : List.copyOf(unwritten.values())) {
      Path file = directory.resolve(assets.id());
      if (Files.exists(file)) {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
      } else {
        ByteWriter out = new ByteWriter(assets.bytes() + 128);
        assets.write(out);
        Files.createDirectories(directory);
        Disk.replace(file, out.toByteArray(), true);
      }
      unwritten.remove(assets.id());
    }
  }

  /** Resolves a reference to assets. Returns it unchanged if this server lacks the files. */
  Assets find(Assets reference) {
    if (reference.isWhole() || !ID.matcher(reference.id()).matches()) {
      return reference;
    }
    Assets pending = unwritten.get(reference.id());
    try {
      return pending != null
          ? pending
          : Assets.read(new ByteReader(Files.readAllBytes(directory.resolve(reference.id()))));
    } catch (NoSuchFileException e) {
      return reference;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the assets that no run has used since the time, except those with these ids. */
  synchronized void expire(long beforeMs, Set<String> retained) throws IOException {
    flush();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          if (Files.getLastModifiedTime(file).toMillis() < beforeMs
              && !retained.contains(file.getFileName().toString())) {
            Files.delete(file);
          }
        }
      }
    }
  }
}
