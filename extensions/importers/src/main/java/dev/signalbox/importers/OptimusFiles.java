package dev.signalbox.importers;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.importers.optimus.OptimusImport.Imported;
import dev.signalbox.importers.optimus.OptimusImport.ImportedJob;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the files of an Optimus project, and writes the job files converted from it. */
final class OptimusFiles {
  private static final long BYTES_MAX = 256L * 1024 * 1024;

  private final Terminal terminal;
  private final Path directory;

  OptimusFiles(Terminal terminal, Path directory) {
    this.terminal = terminal;
    this.directory = directory;
  }

  /** Reads all files below a directory, except those in {@code .git}, by relative path. */
  SortedMap<String, byte[]> read(String root) {
    SortedMap<String, byte[]> files = new TreeMap<>();
    Path place = directory.resolve(root);
    long bytes = 0;
    try (Stream<Path> all = Files.walk(place)) {
      for (Path file : (Iterable<Path>) all.filter(Files::isRegularFile)::iterator) {
        String path = place.relativize(file).toString();
        if (!path.startsWith(".git/")) {
          bytes += Files.size(file);
          if (bytes > BYTES_MAX) {
            throw CliException.usage(
                ErrorCode.CLI_FILE_TOO_LARGE,
                "the files in " + root + " exceed 256 MiB; import its directories one by one");
          }
          files.put(path, Files.readAllBytes(file));
        }
      }
      return files;
    } catch (IOException | UncheckedIOException e) {
      throw CliException.cannotRead(root, e);
    }
  }

  /** Writes the jobs whose files do not exist yet, and prints what the user should review. */
  void write(Imported imported, String to) {
    int written = 0;
    int noted = 0;
    for (ImportedJob job : imported.jobs()) {
      String file = to + "/" + job.name() + "/" + job.file();
      if (Files.exists(directory.resolve(file))) {
        terminal.printErr(file + " already exists and was not changed\n");
        continue;
      }
      write(job.files(), to + "/" + job.name());
      written++;
      noted += job.notes().isEmpty() ? 0 : 1;
      job.notes().forEach(note -> terminal.printErr(file + ": " + note + "\n"));
    }
    imported.problems().forEach(problem -> terminal.printErr(problem + "\n"));
    terminal.printOut(written + " jobs written to " + to + ", " + noted + " to review\n");
    if (written > 0 && !imported.setUp().isEmpty()) {
      terminal.printOut("Before you apply them, set:\n");
      imported.setUp().forEach(line -> terminal.printOut("  " + line + "\n"));
    }
  }

  private void write(Map<String, byte[]> files, String to) {
    try {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        Path place = directory.resolve(to).resolve(file.getKey());
        Files.createDirectories(Objects.requireNonNull(place.getParent()));
        Files.write(place, file.getValue());
      }
    } catch (IOException e) {
      throw CliException.cannotWrite(to, e);
    }
  }
}
