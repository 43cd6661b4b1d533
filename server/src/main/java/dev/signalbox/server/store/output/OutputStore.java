package dev.signalbox.server.store.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.store.output.OutputCopies.Output;
import dev.signalbox.worker.output.HeldLog;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The output files of attempts, with a thousand runs per directory. Thread-safe. A file may grow
 * while it is read.
 */
public final class OutputStore implements OutputSource {
  private static final int RUNS_PER_DIRECTORY = 1_000;
  private static final int DIRECTORIES_REMEMBERED_MAX = 1_000;
  private static final int PAGE_BYTES_MAX = 4 * 1024 * 1024;
  private static final int LENGTH_BYTES = 4;
  private static final String FRAMES_SUFFIX = ".frames";
  private static final Pattern FRAMES_NAME =
      Pattern.compile("([1-9][0-9]{0,17})-([0-9]{1,9})-([1-9][0-9]{0,8})[.]frames");
  private static final List<String> SUFFIXES =
      List.of(
          FRAMES_SUFFIX,
          Checkpoints.INDEX_SUFFIX,
          Checkpoints.TEXT_SUFFIX,
          FRAMES_SUFFIX + HeldLog.SUFFIX);

  private final Path dir;
  private final Set<Long> createdGroups = ConcurrentHashMap.newKeySet();
  private final FrameReader reader = new FrameReader((output, _) -> open(output));
  private volatile boolean used;

  /** Stores outputs under the directory, which is created on demand. */
  public OutputStore(Path dir) {
    this.dir = dir;
    String[] entries = dir.toFile().list();
    this.used = entries != null && entries.length > 0;
  }

  /** Whether the store was empty at startup and has not been used since. Does no I/O. */
  public boolean isEmpty() {
    return !used;
  }

  /** Returns the path of an attempt's output file, and creates its directory. */
  public Path file(RunId run, int task, int attempt) throws IOException {
    long group = group(run.value());
    used = true;
    if (!createdGroups.contains(group)) {
      Files.createDirectories(directory(group));
      if (createdGroups.size() >= DIRECTORIES_REMEMBERED_MAX) {
        createdGroups.clear();
      }
      createdGroups.add(group);
    }
    return path(run, task, attempt);
  }

  /** The size of the output file in bytes; -1 if it does not exist. */
  public long size(RunId run, int task, int attempt) {
    try {
      return Files.size(path(run, task, attempt));
    } catch (IOException e) {
      return -1;
    }
  }

  /** Reads raw bytes of an output file, for copying to another server. */
  public byte[] bytes(RunId run, int task, int attempt, long offset, int bytesMax)
      throws IOException {
    try (FileChannel channel =
        FileChannel.open(path(run, task, attempt), StandardOpenOption.READ)) {
      return Disk.read(channel, offset, Math.clamp(channel.size() - offset, 0, bytesMax));
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }

  Path path(RunId run, int task, int attempt) {
    return Path.of(base(run, task, attempt) + FRAMES_SUFFIX);
  }

  /** The path of an attempt's files without their suffixes. */
  Path base(RunId run, int task, int attempt) {
    return directory(group(run.value())).resolve(run.value() + "-" + task + "-" + attempt);
  }

  private Path directory(long group) {
    return dir.resolve(Long.toString(group));
  }

  private static long group(long runId) {
    return runId / RUNS_PER_DIRECTORY;
  }

  Optional<ReadableFile> open(Output output) throws IOException {
    return ReadableFile.open(path(output.run(), output.task(), output.attempt()));
  }

  @Override
  public List<Located> read(RunId run, int task, int attempt, long offset, int bytesMax) {
    return reader.read(new Output(run, task, attempt), offset, bytesMax).orElse(List.of());
  }

  @Override
  public Optional<Located> joinedRow(RunId run, int task, int attempt, long offset) {
    return reader.joinedRow(new Output(run, task, attempt), offset);
  }

  @Override
  public Optional<Frame.Head> head(RunId run, int task, int attempt, long offset) {
    return reader.head(new Output(run, task, attempt), offset);
  }

  /** Like {@link OutputSource#read}, with the limit capped at 4 MiB. A missing file is empty. */
  static List<Located> page(Path file, long offset, int bytesMax) throws IOException {
    try (ReadableFile frames = ReadableFile.open(file).orElseGet(ReadableFile::empty)) {
      return page(frames, offset, bytesMax);
    }
  }

  static List<Located> page(ReadableFile file, long offset, int bytesMax) throws IOException {
    long size = file.size();
    int wanted = Math.clamp(bytesMax, FrameCodec.HEADER_BYTES, PAGE_BYTES_MAX);
    if (size - offset > wanted) {
      long first = LENGTH_BYTES + (long) new ByteReader(file.read(offset, LENGTH_BYTES)).i32();
      if (first > wanted && first <= Math.min(FrameCodec.FRAME_BYTES_MAX, size - offset)) {
        wanted = (int) first;
      }
    }
    byte[] bytes = file.read(offset, Math.clamp(size - offset, 0, wanted));
    return parse(bytes, offset, size);
  }

  private static List<Located> parse(byte[] bytes, long offset, long size) {
    List<Located> frames = new ArrayList<>();
    int at = 0;
    while (bytes.length - at >= LENGTH_BYTES) {
      int length = new ByteReader(bytes, at, LENGTH_BYTES).i32();
      if (length < 1 || length > FrameCodec.FRAME_BYTES_MAX - LENGTH_BYTES) {
        return damaged(frames, offset + at, size, "a frame of " + length + " bytes");
      }
      int end = at + LENGTH_BYTES + length;
      if (end > bytes.length) {
        // The frame extends past this page, or is still being written.
        break;
      }
      try {
        Frame frame = FrameCodec.read(new ByteReader(bytes, at + LENGTH_BYTES, length));
        frames.add(new Located(frame, offset + end));
      } catch (MalformedException e) {
        return damaged(frames, offset + at, size, String.valueOf(e.getMessage()));
      }
      at = end;
    }
    return frames;
  }

  static String damage(long at, String what) {
    return ErrorCode.OUTPUT_LOST.message(
        "the output is damaged at byte " + at + " (" + what + "); the rest is lost.");
  }

  private static List<Located> damaged(List<Located> frames, long at, long size, String what) {
    frames.add(
        new Located(
            new Frame.Notice(damage(at, what), Math.max(0, size - at)), Math.max(size, at + 1)));
    return frames;
  }

  List<Path> directories() throws IOException {
    return Files.exists(dir) ? Disk.list(dir) : List.of();
  }

  static List<Output> writtenBefore(Path directory, long timeMs) {
    List<Output> outputs = new ArrayList<>();
    for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
      Matcher name = FRAMES_NAME.matcher(file.getName());
      if (name.matches() && file.lastModified() < timeMs) {
        outputs.add(
            new Output(
                new RunId(Long.parseLong(name.group(1))),
                Integer.parseInt(name.group(2)),
                Integer.parseInt(name.group(3))));
      }
    }
    return outputs;
  }

  /** Deletes one output with its index. */
  void remove(Output output) throws IOException {
    for (String suffix : SUFFIXES) {
      Files.deleteIfExists(Path.of(base(output.run(), output.task(), output.attempt()) + suffix));
    }
  }

  /**
   * Deletes all output of the runs, with its indexes. Ignores missing files.
   *
   * @param oldestLiveId an empty directory is deleted only if all its runs are older than this,
   *     because a live attempt may be about to create a file there
   */
  public void delete(long[] runIds, long oldestLiveId) throws IOException {
    Map<Long, Set<Long>> byGroup =
        Arrays.stream(runIds)
            .boxed()
            .collect(Collectors.groupingBy(OutputStore::group, Collectors.toSet()));
    for (Map.Entry<Long, Set<Long>> each : byGroup.entrySet()) {
      long group = each.getKey();
      boolean old = (group + 1) * RUNS_PER_DIRECTORY <= oldestLiveId;
      delete(group, each.getValue(), old);
    }
  }

  private void delete(long group, Set<Long> runs, boolean directoryToo) throws IOException {
    Path directory = directory(group);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (runs.contains(runOf(file))) {
          Files.deleteIfExists(file);
        }
      }
    } catch (NoSuchFileException e) {
      return;
    }
    if (directoryToo) {
      try {
        createdGroups.remove(group);
        Files.deleteIfExists(directory);
      } catch (DirectoryNotEmptyException e) {
        // The directory still has other runs' files, and is deleted when those expire.
        return;
      }
    }
  }

  /** Parses the run's number from a file name; -1 if it is not an output or index file. */
  private static long runOf(Path file) {
    String name = file.getFileName().toString();
    int dash = name.indexOf('-');
    if (dash < 1 || dash > 18 || SUFFIXES.stream().noneMatch(name::endsWith)) {
      return -1;
    }
    try {
      return Long.parseLong(name.substring(0, dash));
    } catch (NumberFormatException e) {
      return -1;
    }
  }
}
