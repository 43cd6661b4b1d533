package dev.signalbox.worker.engine;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.run.FilePlan;
import dev.signalbox.files.Archives;
import dev.signalbox.files.BlobPort;
import dev.signalbox.files.Changes;
import dev.signalbox.files.Download;
import dev.signalbox.files.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The artifacts of upstream tasks in a working directory. They are applied in graph order, with
 * their deletions, so the directory is as if those tasks had shared it.
 *
 * @param record a file that lists them as they were before the task, also after a restart
 */
record ReceivedFiles(Path directory, Path record, FilePlan plan, BlobPort blobs) {
  /** More than the resolution of any file system's clock, so that an edit changes the time. */
  private static final long AGE_MS = 2_000;

  enum Fate {
    UNCHANGED,
    CHANGED,
    DELETED
  }

  void unpack() throws IOException {
    Map<String, String> writers = new TreeMap<>();
    for (Artifact artifact : plan.inputs()) {
      if (plan.inPlace()) {
        Archives.list(blobs, artifact.archive()).keySet().forEach(name -> writers.put(name, ""));
      } else {
        apply(artifact, writers);
      }
    }
    List<String> lines = new ArrayList<>();
    for (String name : writers.keySet()) {
      if (isFile(name)) {
        lines.add(stamp(name) + " " + name);
      }
    }
    Files.write(record, lines);
  }

  private void apply(Artifact artifact, Map<String, String> writers) throws IOException {
    Changes changes = Changes.read(new Download(blobs, artifact.archive()));
    Archives.extract(
        new Download(blobs, artifact.archive()),
        directory,
        name ->
            !name.equals(Changes.ENTRY)
                && !(changes.unchanged().contains(name) && writers.containsKey(name)),
        (name, incoming) -> {
          String other = writers.put(name, artifact.task());
          if (other != null
              && !changes.upstream().contains(other)
              && (!isFile(name) || Files.mismatch(incoming, directory.resolve(name)) >= 0)) {
            throw conflict(other, artifact, name);
          }
          Files.setLastModifiedTime(
              incoming, FileTime.fromMillis(System.currentTimeMillis() - AGE_MS));
        });
    for (String name : changes.deleted()) {
      // Only files that were unpacked here.
      String other = writers.replace(name, artifact.task());
      if (other != null && isFile(name)) {
        if (!changes.upstream().contains(other)) {
          throw conflict(other, artifact, name);
        }
        Files.delete(directory.resolve(name));
      }
    }
  }

  private static FileProblem conflict(String other, Artifact artifact, String name) {
    return new FileProblem(
        ErrorCode.FILE_CHANGED,
        "tasks %s and %s both produce the artifact %s, with different contents. Give the files different names, or choose one task with artifacts-from"
            .formatted(other, artifact.task(), name));
  }

  private boolean isFile(String name) {
    return Files.isRegularFile(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  private String stamp(String name) throws IOException {
    BasicFileAttributes file =
        Files.readAttributes(directory.resolve(name), BasicFileAttributes.class);
    return file.size()
        + ","
        + file.lastModifiedTime()
        + ","
        + Files.getAttribute(directory.resolve(name), "unix:ino");
  }

  /** What has become of each file since {@link #unpack}. */
  Map<String, Fate> fates() throws IOException {
    Map<String, Fate> fates = new TreeMap<>();
    for (String line : Files.exists(record) ? Files.readAllLines(record) : List.<String>of()) {
      String name = line.substring(line.indexOf(' ') + 1);
      if (!isFile(name)) {
        fates.put(name, Fate.DELETED);
      } else {
        fates.put(name, line.startsWith(stamp(name) + " ") ? Fate.UNCHANGED : Fate.CHANGED);
      }
    }
    return fates;
  }
}
