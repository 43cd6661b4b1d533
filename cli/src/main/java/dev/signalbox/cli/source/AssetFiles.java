package dev.signalbox.cli.source;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.SessionBlobs;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.FileProblem;
import dev.signalbox.files.FileSet;
import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.yaml.TextEncoding;
import dev.signalbox.jobfile.yaml.YamlDocument;
import dev.signalbox.wire.BlobMessages;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The files beside a job file that it names. They go into the log with the job if they fit.
 * Otherwise all but the templates and the smallest files go into an archive.
 */
public final class AssetFiles implements AssetSource {
  /** These stay in the log, so that editing a script does not upload the data again. */
  private static final int SMALL_BYTES_MAX = 64 * 1024;

  private final Path directory;
  private final Map<String, Long> sizes = new TreeMap<>();
  private final Map<String, byte[]> small = new TreeMap<>();
  private final Map<String, Long> large = new TreeMap<>();

  public AssetFiles(Path directory) {
    this.directory = directory;
  }

  /** Those that a job file names; none if it is no good one, which others tell. */
  static AssetFiles of(InputFile file) {
    return of(file.bytes(), Path.of(file.directory()));
  }

  private static AssetFiles of(byte[] document, Path directory) {
    AssetFiles files = new AssetFiles(directory);
    // Of thousands of job files few have any.
    String text = new String(TextEncoding.toUtf8(document), StandardCharsets.UTF_8);
    if (text.contains("assets") || text.contains("calendar")) {
      for (YamlDocument job : YamlDocument.split(text)) {
        JobFile.parse(
            job.text().getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", "/", files));
      }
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
            .names()
            .forEach(name -> assets.add(beside.resolve(name).normalize()));
      }
    }
    return jobFiles.stream()
        .filter(file -> !assets.contains(root.resolve(file).normalize()))
        .toList();
  }

  Set<String> names() {
    return sizes.keySet();
  }

  /** Puts the small files into the document, and uploads the others. */
  JobDocument.Builder addTo(JobDocument.Builder document, Session session) {
    small.forEach((name, bytes) -> document.putAssets(name, ByteString.copyFrom(bytes)));
    return large.isEmpty() ? document : document.setAssetArchive(upload(session));
  }

  private dev.signalbox.api.v1.Blob upload(Session session) {
    try {
      FileSet files = new FileSet();
      for (String name : large.keySet()) {
        files.add(name, directory.resolve(name), true);
      }
      Blob archive = files.blob();
      SessionBlobs blobs = new SessionBlobs(session);
      files.upload(blobs, archive);
      return blobs.withPermit(BlobMessages.of(archive));
    } catch (IOException e) {
      throw CliException.usage(FileProblem.describe("send the assets", e), e);
    }
  }

  @Override
  public Map<String, byte[]> read(String path) throws IOException {
    Path place = directory.resolve(path);
    List<Path> files = Files.exists(place) ? below(place) : List.of();
    if (files.isEmpty()) {
      String hint =
          path.matches(".*[*?].*")
              ? "; assets do not support wildcards, so specify the directory"
              : "";
      throw new IOException(
          Files.isDirectory(place)
              ? "the directory has no files"
              : "there is no such file in " + directory + hint);
    }
    Map<String, byte[]> templates = new TreeMap<>();
    for (Path file : files) {
      String name = directory.relativize(file).toString();
      if (!Files.isReadable(file)) {
        throw new IOException(name + ": permission denied");
      }
      sizes.put(name, Files.size(file));
      if (name.endsWith(Assets.TEMPLATE)) {
        templates.put(name, bytes(file));
      }
    }
    small.putAll(templates);
    return templates;
  }

  @Override
  public byte[] content(String path) throws IOException {
    read(path);
    byte[] content = bytes(directory.resolve(path));
    small.put(path, content);
    return content;
  }

  @Override
  public Rest rest() throws IOException {
    long total = sizes.values().stream().mapToLong(Long::longValue).sum();
    if (sizes.size() > Blob.FILES_MAX || total > Blob.BYTES_MAX) {
      throw new IOException("a job's assets are limited to 100,000 files and 16 GiB in total");
    }
    boolean allFit = sizes.size() <= Assets.COUNT_MAX && total <= Assets.BYTES_MAX;
    long room = Assets.BYTES_MAX - small.values().stream().mapToLong(each -> each.length).sum();
    Map<String, byte[]> more = new TreeMap<>();
    for (Map.Entry<String, Long> file : sizes.entrySet()) {
      long size = file.getValue();
      if (small.containsKey(file.getKey())) {
        continue;
      }
      boolean fits = size <= room && small.size() + more.size() < Assets.COUNT_MAX;
      if (allFit || (fits && size <= SMALL_BYTES_MAX)) {
        more.put(file.getKey(), bytes(directory.resolve(file.getKey())));
        room -= size;
      } else {
        large.put(file.getKey(), size);
      }
    }
    small.putAll(more);
    return new Rest(more, large, Optional.empty());
  }

  private static List<Path> below(Path place) throws IOException {
    try (Stream<Path> all = Files.walk(place, FileVisitOption.FOLLOW_LINKS)) {
      List<Path> files =
          all.filter(file -> Files.isRegularFile(file) || !Files.exists(file))
              .limit(Blob.FILES_MAX + 1L)
              .toList();
      for (Path file : files) {
        if (!Files.exists(file)) {
          throw new IOException(file + " is a symbolic link to a file that does not exist");
        }
        if (!FileSet.hasTextName(file)) {
          throw new IOException("the name of " + file + " is not valid UTF-8; rename the file");
        }
      }
      return files;
    } catch (UncheckedIOException e) {
      boolean loops = e.getCause() instanceof FileSystemLoopException;
      String file = Objects.requireNonNull(e.getCause()).getMessage();
      throw new IOException((loops ? "a symbolic link loops at " : "cannot access ") + file, e);
    }
  }

  private static byte[] bytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(Assets.BYTES_MAX + 1);
    }
  }
}
