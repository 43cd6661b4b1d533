package dev.signalbox.worker.engine.container;

import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.worker.engine.AttemptOrder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one file of recovery data (a note) per container. A note is written after the container is
 * created and before it runs, so a note without a container means that it was removed.
 *
 * @param directory contains only notes
 */
public record AttemptNotes(Path directory) {
  private static final Logger LOG = LoggerFactory.getLogger(AttemptNotes.class);
  private static final String VERSION = "1";
  private static final String NEXT = ".next";
  private static final String NO_STOP = "-";

  /**
   * The recovery data of one container.
   *
   * @param output the output file
   * @param stop the final state that a stop requested, if any
   * @param sql whether it runs a SQL program
   * @param workflow whether its pods are steps of a workflow
   * @param logTimes whether its log frames get timestamps
   */
  public record Note(
      Path output,
      Optional<AttemptState> stop,
      boolean sql,
      boolean workflow,
      Progress progress,
      boolean logTimes) {
    public static Note of(AttemptOrder order) {
      return new Note(
          order.output(),
          Optional.empty(),
          SqlContainers.isSql(order),
          Engines.isInWorkflow(order.task()),
          Progress.before(0),
          order.logTimes());
    }

    public Note withStop(Optional<AttemptState> as) {
      return new Note(output, as, sql, workflow, progress, logTimes);
    }

    public Note with(Progress next) {
      return new Note(output, stop, sql, workflow, next, logTimes);
    }
  }

  /**
   * The read position in an attempt's pod logs.
   *
   * @param step the index of the current pod
   * @param logBegins the timestamp of its first log line; empty until known
   * @param offset where a SQL program's log starts in the output; negative until known
   * @param whole whether all of that log is in the output
   */
  public record Progress(int step, String logBegins, long offset, boolean whole) {
    public static Progress before(int step) {
      return new Progress(step, "", -1, false);
    }

    public Progress beginning(String time) {
      return new Progress(step, time, offset, whole);
    }

    public Progress at(long inOutput, boolean isWhole) {
      return new Progress(step, logBegins, inOutput, isWhole);
    }
  }

  public static AttemptNotes in(Path directory) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return new AttemptNotes(directory);
  }

  public void write(String container, Note note) throws IOException {
    Progress progress = note.progress();
    List<Object> lines =
        List.of(
            VERSION,
            note.stop().map(AttemptState::name).orElse(NO_STOP),
            // Relative, because the data directory may be moved.
            directory.relativize(note.output().toAbsolutePath().normalize()),
            progress.logBegins(),
            note.sql(),
            note.workflow(),
            progress.step(),
            progress.offset(),
            progress.whole(),
            note.logTimes());
    Path next = directory.resolve(container + NEXT);
    Files.write(next, lines.stream().map(String::valueOf).toList());
    Files.move(next, directory.resolve(container), StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Reads a container's recovery data, or returns empty if the file is missing or unreadable. That
   * is safe: when the attempt is started again, the engine finds an existing container by its name.
   */
  public Optional<Note> read(String container) {
    Path file = directory.resolve(container);
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      if (lines.size() >= 3 && lines.getFirst().equals(VERSION)) {
        return Optional.of(parse(lines));
      }
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("note={} cause=\"{}\"", file, e.toString());
    }
    return Optional.empty();
  }

  /** Parses a recovery file. Those of older releases have only three or four lines. */
  private Note parse(List<String> lines) {
    BiFunction<Integer, String, String> line =
        (at, otherwise) -> at < lines.size() ? lines.get(at) : otherwise;
    return new Note(
        directory.resolve(lines.get(2)).normalize(),
        Optional.of(lines.get(1)).filter(word -> !word.equals(NO_STOP)).map(AttemptState::valueOf),
        Boolean.parseBoolean(line.apply(4, "")),
        Boolean.parseBoolean(line.apply(5, "")),
        new Progress(
            Integer.parseInt(line.apply(6, "0")),
            line.apply(3, ""),
            Long.parseLong(line.apply(7, "-1")),
            Boolean.parseBoolean(line.apply(8, ""))),
        Boolean.parseBoolean(line.apply(9, "")));
  }

  public void remove(String container) {
    remove(directory.resolve(container));
  }

  public void retain(Predicate<String> wanted) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (!wanted.test(String.valueOf(file.getFileName()))) {
          remove(file);
        }
      }
    } catch (IOException e) {
      LOG.warn("notes={} action=clean cause=\"{}\"", directory, e.toString());
    }
  }

  private static void remove(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("note={} action=remove cause=\"{}\"", file, e.toString());
    }
  }
}
