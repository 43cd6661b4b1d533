package dev.signalbox.spi.connection;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.net.CallFailure;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A location with its open store. It checks paths and complete reads, and names the file in errors.
 */
public record OpenLocation(Location location, FileStore store) implements Closeable {
  /** Parses a location that is read. A local file wins, because its name may have a colon. */
  public static Location ofSource(String text, Path directory) throws IOException {
    boolean local = Location.parse(text).isRemote() && Files.isRegularFile(directory.resolve(text));
    return parse(local ? "./" + text : text);
  }

  public static OpenLocation of(String text, Path directory, List<Connection> connections)
      throws IOException {
    return of(parse(text), directory, connections);
  }

  private static Location parse(String text) throws IOException {
    if (Location.isUrl(text)) {
      throw new IOException(text.substring(0, text.indexOf(':')) + "://… " + Location.URL_ADVICE);
    }
    if (text.isEmpty() || text.startsWith("/")) {
      throw new IOException(
          Quoting.quote(text)
              + " is neither a relative path nor CONNECTION:PATH; for a directory of the machine, run: signalbox connection set NAME /DIRECTORY");
    }
    Location given = Location.parse(text);
    String path = PathPattern.of(inside(given.path())).toString();
    return new Location(
        given.connection(), !path.isEmpty() && text.endsWith("/") ? path + "/" : path);
  }

  public static OpenLocation of(Location at, Path directory, List<Connection> connections)
      throws IOException {
    if (!at.isRemote()) {
      return new OpenLocation(at, new DirectoryStore(directory, OptionalLong.empty(), false));
    }
    Connection connection = ConnectionTypes.named(at.connection(), connections);
    return new OpenLocation(
        at,
        CallFailure.during(
            connection.toString(), () -> ConnectionTypes.of(connection).open(connection)));
  }

  private static String inside(String path) throws IOException {
    if (("/" + path + "/").contains("/../")) {
      throw new IOException("the path " + Quoting.quote(path) + " must not contain \"..\"");
    }
    return path;
  }

  public boolean isDirectory() {
    return location.path().isEmpty() || location.path().endsWith("/");
  }

  public boolean isPattern() {
    return isDirectory() || FilePattern.hasWildcard(location.path());
  }

  /** A path in this store as users write it. */
  public String text(String path) {
    return new Location(location.connection(), path).toString();
  }

  /** A match's path below the last directory that has no wildcard. */
  public String relative(Item file) {
    return file.path().substring(location.path().split("[*?]", 2)[0].lastIndexOf('/') + 1);
  }

  /** Finds the matches, and logs those that it leaves out as unfinished uploads or locks. */
  public List<Item> find(Consumer<String> log) throws IOException {
    boolean anySuffix =
        store.settleMs().isPresent() && (isDirectory() || location.path().endsWith("*"));
    List<Item> files = new ArrayList<>();
    for (Item file : matches()) {
      if (anySuffix && file.name().matches("(?is).*\\.(part|partial|filepart|tmp|crdownload)")) {
        log.accept("Skipped " + text(file.path()) + ", whose suffix marks an unfinished upload.");
      } else if (file.name().matches(FilePattern.OFFICE_LOCK) && !location.path().contains("~$")) {
        log.accept("Skipped " + text(file.path()) + ", the lock file of an open document.");
      } else {
        files.add(file);
      }
    }
    return files;
  }

  private List<Item> matches() throws IOException {
    return CallFailure.during(
        (isPattern() ? "cannot list " : "cannot read ") + location,
        () -> FilePattern.find(store, location.path()));
  }

  public Optional<Item> stat(String path) throws IOException {
    return CallFailure.during("cannot read " + text(path), () -> store.stat(inside(path)));
  }

  /** The error for a location that selects no file. */
  IOException notFound() throws IOException {
    requireReadableName(location.path());
    String name = Quoting.quote(location.toString());
    return new IOException(
        (isPattern() ? "no file matches " + name : "the file " + name + " does not exist")
            + (location.isRemote()
                ? ""
                : ". Add it to \"assets\", or to the \"artifacts\" of a task in \"needs\""));
  }

  /** The stream fails at its end if the file was cut off, or has changed since it was listed. */
  public InputStream read(Item file) throws IOException {
    requireReadableName(file.path());
    return new CheckedInput(this, file);
  }

  /** A listing shows bytes that are not UTF-8 as the replacement character. */
  private void requireReadableName(String path) throws IOException {
    if (path.indexOf('\uFFFD') >= 0 && store.stat(path).isEmpty()) {
      throw new IOException("the name of " + text(path) + " is not UTF-8; rename the file");
    }
  }

  /** Returns a local file with the content. A remote one is downloaded to {@code copy}. */
  public Path download(Item file, Path copy) throws IOException {
    if (!location.isRemote()) {
      return Path.of(store.address(file.path()));
    }
    try (InputStream in = read(file);
        OutputStream out = Files.newOutputStream(copy)) {
      FileStore.copy(in, out);
    }
    return copy;
  }

  /** See {@link FileStore#write}. */
  public void write(String path, InputStream content, long size, boolean replace)
      throws IOException {
    try {
      store.write(PathPattern.of(inside(path)).toString(), content, size, replace);
    } catch (FileAlreadyExistsException e) {
      throw replace ? CallFailure.of("cannot write " + text(path), e) : e;
    } catch (IOException e) {
      throw CallFailure.of("cannot write " + text(path), e);
    }
  }

  /** Deletes a file, unless it has changed since it was listed. */
  public void delete(Item file) throws IOException {
    try {
      requireUnchanged(file);
      store.delete(file.path());
    } catch (IOException e) {
      throw CallFailure.of("cannot delete " + text(file.path()), e);
    }
  }

  private void requireUnchanged(Item file) throws IOException {
    if (!store.stat(file.path()).orElse(file).id().equals(file.id())) {
      throw new IOException("it has changed while it was read");
    }
  }

  @Override
  public void close() throws IOException {
    store.close();
  }

  private static final class CheckedInput extends InputStream {
    private final OpenLocation source;
    private final Item file;
    private final String subject;
    private final InputStream in;
    private long bytes;
    private boolean ended;

    CheckedInput(OpenLocation source, Item file) throws IOException {
      this.source = source;
      this.file = file;
      subject = "cannot read " + source.text(file.path());
      in = CallFailure.during(subject, () -> source.store.read(file));
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      try {
        int count = ended ? -1 : in.read(buffer, offset, length);
        bytes += Math.max(0, count);
        if (count < 0 && !ended) {
          in.close();
          if (source.store.settleMs().isPresent()) {
            source.requireUnchanged(file);
          }
          if (file.size() >= 0 && bytes != file.size()) {
            throw new IOException(
                "the transfer ended after " + bytes + " of " + file.size() + " bytes");
          }
          ended = true;
        }
        return count;
      } catch (IOException e) {
        throw CallFailure.of(subject, e);
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
