package dev.signalbox.worker.engine;

import dev.signalbox.core.job.Assets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the files stored with a job version (its assets) with their originals on disk.
 *
 * @param listed false if their content is inline in the job file, so originals need not exist
 */
record OriginalAssets(Path directory, boolean listed) {
  /** The first asset that has changed or is gone. The directory {@code large} need not exist. */
  Optional<String> firstChanged(Map<String, byte[]> small, Path large) throws IOException {
    SortedSet<String> names = new TreeSet<>(small.keySet());
    if (Files.isDirectory(large)) {
      try (Stream<Path> files = Files.walk(large)) {
        files
            .filter(Files::isRegularFile)
            .forEach(file -> names.add(large.relativize(file).toString()));
      }
    }
    // Skip rendered templates, which have no original on disk.
    names.removeIf(name -> Files.exists(directory.resolve(name + Assets.TEMPLATE)));
    if (!listed && names.stream().noneMatch(name -> Files.exists(directory.resolve(name)))) {
      return Optional.empty();
    }
    for (String name : names) {
      if (!isSame(directory.resolve(name), small.get(name), large.resolve(name))) {
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }

  private static boolean isSame(Path original, byte @Nullable [] small, Path large)
      throws IOException {
    if (!Files.isRegularFile(original)) {
      return false;
    }
    return small == null
        ? Files.mismatch(original, large) < 0
        : Files.size(original) == small.length
            && Arrays.equals(Files.readAllBytes(original), small);
  }
}
