package dev.signalbox.testrunner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Batches of tests that several JVMs share. A batch is a file of test ids. A JVM claims it with an
 * atomic rename, and deletes it when its tests have run.
 */
record BatchQueue(Path directory) {
  private static final String WAITING = ".waiting";
  private static final String CLAIMED = ".claimed";

  static BatchQueue create(Path directory, List<List<TestCase>> batches) throws IOException {
    Files.createDirectories(directory);
    for (int i = 0; i < batches.size(); i++) {
      List<TestCase> batch = batches.get(i);
      String name = "%04d-%s%s".formatted(i, batch.getFirst().simpleName(), WAITING);
      Files.write(directory.resolve(name), batch.stream().map(TestCase::id).toList());
    }
    return new BatchQueue(directory);
  }

  Optional<Path> claim() throws IOException {
    for (Path batch : files(WAITING)) {
      Path claimed =
          directory.resolve(String.valueOf(batch.getFileName()).replace(WAITING, CLAIMED));
      if (batch.toFile().renameTo(claimed.toFile())) {
        return Optional.of(claimed);
      }
    }
    return Optional.empty();
  }

  int waiting() throws IOException {
    return files(WAITING).size();
  }

  List<Path> unfinished() throws IOException {
    return Stream.concat(files(CLAIMED).stream(), files(WAITING).stream()).toList();
  }

  private List<Path> files(String extension) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(extension)).sorted().toList();
    }
  }
}
