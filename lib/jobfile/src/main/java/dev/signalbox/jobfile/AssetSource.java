package dev.signalbox.jobfile;

import dev.signalbox.core.job.Blob;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Where the files are that a job file names. */
@FunctionalInterface
public interface AssetSource {
  /**
   * Takes the file of this path, or all below it if it is a directory.
   *
   * @return the contents by path, of all templates at least; the other files are in {@link #rest}
   * @throws IOException if there is none, or it cannot be read; the message is for users
   */
  Map<String, byte[]> read(String path) throws IOException;

  /** Makes all later paths relative to the project's root. The empty path is the root itself. */
  default void enter(ProjectAssets project) throws IOException {}

  /** Takes one file that the parser itself reads, so it never goes into the archive. */
  default byte[] content(String path) throws IOException {
    byte[] content = read(path).get(path);
    if (content == null) {
      throw new IOException("it must be a single file outside the archive of large assets");
    }
    return content;
  }

  /** A source that has only what the parser reads, and takes all other assets for granted. */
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
   * The files that were taken but not returned.
   *
   * @param small contents by path, of those that fit into the log
   * @param large sizes by path, of the others
   * @param archive holds the large ones; empty until they are uploaded
   */
  record Rest(Map<String, byte[]> small, Map<String, Long> large, Optional<Blob> archive) {
    public static final Rest NONE = new Rest(Map.of(), Map.of(), Optional.empty());
  }

  /** Called once, after all paths. */
  default Rest rest() throws IOException {
    return Rest.NONE;
  }

  /** Of those that came with the document. */
  static AssetSource of(Map<String, byte[]> files) {
    return of(files, Rest.NONE);
  }

  /** The same with large files. */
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
