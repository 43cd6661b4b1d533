package dev.signalbox.jobfile;

import dev.signalbox.core.job.Blob;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Supplies the files that a job file references. */
@FunctionalInterface
public interface AssetSource {
  /**
   * Adds a file, or all files in a directory, to the assets.
   *
   * @return the contents by path, including all templates; the other files are in {@link #rest}
   * @throws IOException with a message for users, if the path is missing or unreadable
   */
  Map<String, byte[]> read(String path) throws IOException;

  /** Makes all later paths relative to the project's root. The empty path is the root itself. */
  default void enter(ProjectAssets project) throws IOException {}

  /** Reports that the job's runs do not work in the job file's directory. */
  default void isolate() {}

  /** Asks that an asset stay out of the archive if it is small, so that the parser can read it. */
  default void preferReadable(String path) {}

  /** Reads a file that the parser itself needs. It is never put into the archive. */
  default byte[] content(String path) throws IOException {
    byte[] content = read(path).get(path);
    if (content == null) {
      throw new IOException("it must be a single file outside the archive of large assets");
    }
    return content;
  }

  /** A source that reads only the files that the parser needs, and assumes the others exist. */
  default AssetSource contentOnly() {
    return new AssetSource() {
      @Override
      public Map<String, byte[]> read(String path) {
        return Map.of();
      }

      @Override
      public void enter(ProjectAssets project) throws IOException {
        AssetSource.this.enter(project);
      }

      @Override
      public byte[] content(String path) throws IOException {
        return AssetSource.this.content(path);
      }
    };
  }

  /**
   * The files that {@link AssetSource#read} added but did not return.
   *
   * @param small the contents by path, for files that fit into the log
   * @param large the sizes by path, for the other files
   * @param archive holds the large files; empty until they are uploaded
   */
  record Rest(Map<String, byte[]> small, Map<String, Long> large, Optional<Blob> archive) {
    public static final Rest NONE = new Rest(Map.of(), Map.of(), Optional.empty());
  }

  /** Returns the remaining files. Called once, after all paths are read. */
  default Rest rest() throws IOException {
    return Rest.NONE;
  }

  /** A source for the files that were submitted with the job file. */
  static AssetSource of(Map<String, byte[]> files) {
    return of(files, Rest.NONE);
  }

  /** A source for submitted files, including large ones. */
  static AssetSource of(Map<String, byte[]> files, Rest rest) {
    return new AssetSource() {
      @Override
      public Map<String, byte[]> read(String path) throws IOException {
        Map<String, byte[]> found = new TreeMap<>(files);
        found.keySet().removeIf(name -> !isAt(name, path));
        if (found.isEmpty() && rest.large().keySet().stream().noneMatch(name -> isAt(name, path))) {
          throw new IOException(
              "it was not sent with the job; submit the job with the signalbox command, or write the"
                  + " file into the document, as in {a.sql: \"SELECT 1\"}");
        }
        return found;
      }

      @Override
      public Rest rest() {
        return rest;
      }
    };
  }

  private static boolean isAt(String name, String path) {
    return path.isEmpty() || name.equals(path) || name.startsWith(path + "/");
  }
}
