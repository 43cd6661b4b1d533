package dev.signalbox.server.platform;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.wire.DataDirOwner;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server's data directory, which is private (0700) and locked by one server at a time. */
public final class DataDir implements AutoCloseable {
  /** A marker file that exists while the history lacks some earlier runs. */
  public static final String HISTORY_GAP = "history.gap";

  /** A marker file that lets a cluster's founder start although it has a {@code join} list. */
  public static final String FOUNDED_WITH_JOIN = "founded-with-join";

  public static final String BLOBS = "blobs";

  private static final int KEY_BYTES = 32;
  private static final long START_BYTES_MIN = 1024 * 1024;
  private static final String WORKER_KEY = "worker.key";
  private static final String FOUNDING = "founding";
  private static final String CONDEMNED = "condemned";

  private static final FileAttribute<Set<PosixFilePermission>> OWNERS_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private final Path root;
  private final FileChannel lockFile;
  private final FileLock lock;

  /** Another server holds the directory's lock. */
  public static final class TakenException extends Exception {
    private static final long serialVersionUID = 1;

    TakenException(Path root, String holder) {
      super(
          ErrorCode.DATA_DIR_IN_USE.message(
              "another server%s is running on %s; stop it, or choose another --data-dir"
                  .formatted((holder.isEmpty() ? "" : " (pid " + holder + ")"), root)));
    }
  }

  private DataDir(Path root, FileChannel lockFile, FileLock lock) {
    this.root = root;
    this.lockFile = lockFile;
    this.lock = lock;
  }

  /** Creates the directory if needed, and locks it until it is closed or the process ends. */
  public static DataDir take(Path path) throws IOException, TakenException, StartException {
    Path root = open(path);
    FileChannel file =
        FileChannel.open(
            root.resolve("server.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      FileLock lock = file.tryLock();
      if (lock != null) {
        return new DataDir(root, file, lock);
      }
    } catch (OverlappingFileLockException e) {
      // This process already holds the lock, which also counts as in use.
    }
    file.close();
    Path pid = root.resolve("server.pid");
    throw new TakenException(root, Files.exists(pid) ? Files.readString(pid).strip() : "");
  }

  private static Path open(Path path) throws StartException {
    if (path.toString().indexOf('?') >= 0) {
      throw unusable(
          path, "its path contains a ?, which database drivers read as the start of options", null);
    }
    try {
      // Private from its creation, so that no other user can plant a key file.
      Files.createDirectories(path, OWNERS_ONLY);
      Path root = path.toRealPath();
      if (isShared(root)) {
        throw unusable(
            path, "it is a shared directory, and the server would make it private", null);
      }
      checkOwner(path, root);
      Files.setPosixFilePermissions(root, OWNERS_ONLY.value());
      return root;
    } catch (AccessDeniedException e) {
      throw unusable(path, e.getFile() + ": permission denied", e);
    } catch (FileAlreadyExistsException e) {
      throw unusable(path, e.getFile() + " is not a directory", e);
    } catch (FileSystemException e) {
      String reason = e.getReason();
      throw unusable(
          path, e.getFile() + (reason == null ? " cannot be created" : ": " + reason), e);
    } catch (IOException e) {
      throw unusable(path, String.valueOf(e.getMessage()), e);
    }
  }

  private static void checkOwner(Path path, Path root) throws IOException, StartException {
    Optional<String> conflict = DataDirOwner.conflict(root);
    if (conflict.isPresent()) {
      throw new StartException(
          ErrorCode.DATA_DIR_UNUSABLE.message(
              "cannot use the data directory " + path + ": " + conflict.get()),
          null);
    }
  }

  /** Detects a shared directory such as {@code /tmp}, which the server must not make private. */
  private static boolean isShared(Path root) throws IOException {
    if (!Files.getPosixFilePermissions(root).contains(PosixFilePermission.OTHERS_WRITE)
        || Files.exists(root.resolve("server.lock"))) {
      return false;
    }
    try (Stream<Path> files = Files.list(root)) {
      return files.findAny().isPresent();
    }
  }

  private static StartException unusable(Path path, String why, @Nullable IOException cause) {
    return new StartException(
        ErrorCode.DATA_DIR_UNUSABLE.message(
            "cannot use the data directory " + path + ": " + why + "; choose another --data-dir"),
        cause);
  }

  public Path root() {
    return root;
  }

  /** Whether the disk is full enough to explain a failed start. */
  public boolean isFull() {
    return root.toFile().getUsableSpace() < START_BYTES_MIN;
  }

  public Path dir(String name) throws IOException {
    Path dir = root.resolve(name);
    Files.createDirectories(dir, OWNERS_ONLY);
    return dir;
  }

  public Path defaultDatabase() throws IOException {
    return dir("duckdb").resolve("default.duckdb");
  }

  public void writeKey(byte[] clusterKey) throws IOException {
    write("server.key", clusterKey, true);
  }

  /** Completes a restore or a recovery: the directory is now that of a cluster's first server. */
  public void becomeFounder() throws IOException {
    Files.deleteIfExists(root.resolve(ConfigLoader.MEMBER));
    // The configuration may still list the old servers under "join".
    mark(FOUNDED_WITH_JOIN);
    Files.deleteIfExists(root.resolve(CONDEMNED));
  }

  /** Writes the pid file, and removes the address file that a killed server may have left. */
  public void writePid() throws IOException {
    forgetAddresses();
    replace("server.pid", ProcessHandle.current().pid() + "\n");
  }

  /** Publishes the ready server's gRPC and HTTP addresses, one per line. */
  public void writeAddresses(String grpc, String http) throws IOException {
    replace("server.address", grpc + "\n" + http + "\n");
    replace(ConfigLoader.LAST_ADDRESSES, grpc + "\n" + http + "\n");
  }

  public void forgetAddresses() throws IOException {
    Files.deleteIfExists(root.resolve("server.address"));
  }

  /** This member's permanent id. A cluster's founder has a fixed one. */
  public String member() throws IOException {
    Path file = root.resolve(ConfigLoader.MEMBER);
    return Files.exists(file) ? Files.readString(file).strip() : ConfigLoader.FOUNDER;
  }

  /** The worker's id, if this is a worker's directory. */
  public Optional<String> worker() throws IOException {
    return Files.exists(root.resolve(WORKER_KEY)) ? Optional.of(member()) : Optional.empty();
  }

  public void enroll(String worker, String key) throws IOException {
    write(ConfigLoader.MEMBER, (worker + "\n").getBytes(StandardCharsets.UTF_8), true);
    write(WORKER_KEY, key.getBytes(StandardCharsets.US_ASCII), true);
  }

  /** The key with which the worker authenticates to its cluster. */
  public String workerKey() throws IOException {
    return Files.readString(root.resolve(WORKER_KEY));
  }

  /** Sets or clears the durable marker of a newly founded cluster. */
  public void founding(boolean now) throws IOException {
    if (now) {
      write(FOUNDING, new byte[0], true);
    } else {
      Files.deleteIfExists(root.resolve(FOUNDING));
    }
  }

  /** Creates an empty file that survives a power loss. */
  public void mark(String name) throws IOException {
    write(name, new byte[0], true);
    Disk.sync(root);
  }

  /** Whether the cluster was founded here recently. */
  public boolean founding() {
    return Files.exists(root.resolve(FOUNDING));
  }

  /** Marks the directory so that no server starts on it again, and records the reason. */
  public void condemn(String reason) throws IOException {
    write(CONDEMNED, reason.getBytes(StandardCharsets.UTF_8), true);
  }

  /** The reason why no server may start on this directory, if there is one. */
  public Optional<String> condemned() throws IOException {
    Path file = root.resolve(CONDEMNED);
    return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
  }

  public boolean founded() throws IOException {
    return member().equals(ConfigLoader.FOUNDER);
  }

  /** Whether no server has ever run here: it may still become a member of any cluster. */
  public boolean isNew() {
    return !Files.exists(root.resolve("server.key"));
  }

  /** Initializes the directory for a server that joins an existing cluster. */
  public void join(String member, byte[] clusterKey) throws IOException {
    write(ConfigLoader.MEMBER, (member + "\n").getBytes(StandardCharsets.UTF_8), true);
    // Runs that ended before this server joined must be fetched from the other servers.
    write(HISTORY_GAP, new byte[0], true);
    // Written last, because the directory counts as new until this file exists.
    write("server.key", clusterKey, true);
  }

  /** The cluster's key for tokens, generated on first use. */
  public byte[] key() throws IOException {
    Path file = root.resolve("server.key");
    if (!Files.exists(file)) {
      byte[] key = new byte[KEY_BYTES];
      new SecureRandom().nextBytes(key);
      write("server.key", key, true);
    }
    byte[] key = Files.readAllBytes(file);
    if (key.length != KEY_BYTES) {
      throw new CodedIOException(
          ErrorCode.SERVER_START_FAILED, file + " is damaged: it has " + key.length + " bytes");
    }
    return key;
  }

  /** Skips fsync, because facts about a running process need not survive a reboot. */
  private void replace(String name, String text) throws IOException {
    write(name, text.getBytes(StandardCharsets.UTF_8), false);
  }

  private void write(String name, byte[] bytes, boolean durable) throws IOException {
    Disk.replace(root.resolve(name), bytes, durable);
  }

  @Override
  public void close() throws IOException {
    forgetAddresses();
    Files.deleteIfExists(root.resolve("server.pid"));
    lock.release();
    lockFile.close();
  }
}
