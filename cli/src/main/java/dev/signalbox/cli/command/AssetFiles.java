package dev.signalbox.cli.command;

import com.google.protobuf.ByteString;
import dev.signalbox.core.job.Assets;
import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The files beside a job file that it names; what was read is remembered, to be handed in. */
final class AssetFiles implements AssetSource {
  private final Path directory;
  private final Map<String, byte[]> read = new TreeMap<>();

  AssetFiles(Path directory) {
    this.directory = directory;
  }

  /** Those that a job file names; none if it is no good one, which others tell. */
  static AssetFiles of(InputFile file) {
    return of(file.bytes(), Path.of(file.directory()));
  }

  private static AssetFiles of(byte[] document, Path directory) {
    AssetFiles files = new AssetFiles(directory);
    // Of thousands of job files few have any.
    if (new String(document, StandardCharsets.ISO_8859_1).contains("assets")) {
      JobFile.parse(document, new JobFile.Defaults("job", "/", files));
    }
    return files;
  }

  /** What is left of some job files without those that others have as assets. */
  static List<Path> without(Path root, Collection<Path> jobFiles) throws IOException {
    Set<Path> assets = new TreeSet<>();
    for (Path file : jobFiles) {
      Path place = root.resolve(file);
      Path beside = place.getParent();
      if (beside != null && Files.size(place) <= JobFile.BYTES_MAX) {
        of(Files.readAllBytes(place), beside)
            .read
            .keySet()
            .forEach(name -> assets.add(beside.resolve(name).normalize()));
      }
    }
    return jobFiles.stream()
        .filter(file -> !assets.contains(root.resolve(file).normalize()))
        .toList();
  }

  /** As a document is handed in with them. */
  Map<String, ByteString> forServer() {
    Map<String, ByteString> files = new TreeMap<>();
    read.forEach((name, bytes) -> files.put(name, ByteString.copyFrom(bytes)));
    return files;
  }

  @Override
  public Map<String, byte[]> read(String path) throws IOException {
    Path place = directory.resolve(path);
    Map<String, byte[]> found = new TreeMap<>();
    if (Files.isDirectory(place)) {
      long bytes = 0;
      for (Path file : below(place)) {
        // The rest would be refused anyway.
        if (bytes <= Assets.BYTES_MAX) {
          byte[] content = bytes(file);
          bytes += content.length;
          found.put(path + "/" + place.relativize(file), content);
        }
      }
    } else if (Files.exists(place)) {
      found.put(path, bytes(place));
    }
    if (found.isEmpty()) {
      throw new IOException("there is no such file in " + directory);
    }
    read.putAll(found);
    return found;
  }

  private static List<Path> below(Path place) throws IOException {
    try (Stream<Path> all = Files.walk(place, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(Files::isRegularFile).limit(Assets.COUNT_MAX + 1L).toList();
    } catch (UncheckedIOException e) {
      throw new IOException("it cannot be read: " + e.getCause(), e);
    }
  }

  private static byte[] bytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(Assets.BYTES_MAX + 1);
    }
  }
}
