package dev.signalbox.worker.user;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.files.FileProblem;
import dev.signalbox.rows.sql.DatabaseFrame;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies and replaces this machine's default databases. The database of a namespace with its own OS
 * user is in that user's home, so only a child process of that user opens it.
 *
 * <p>{@code signalbox restore} cannot change users. It leaves those databases in {@link #pending},
 * and each moves to its home before the first task that uses it.
 */
public final class DefaultDatabases {
  private static final Logger LOG = LoggerFactory.getLogger(DefaultDatabases.class);
  private static final String FILE = "default.duckdb";
  private static final Duration TRANSFER = Duration.ofHours(6);
  private static final int WAIT_MINUTES_MAX = 60;

  /**
   * A shell wrapper for the SQL process. That process reopens its stdout by path, so "cat" gives it
   * a pipe that its own OS user owns. The wrapper always exits with 1, which makes {@link
   * Subprocess} return stderr instead of a broken pipe error; callers detect success from the
   * output.
   */
  private static final String RUN = "umask 077; \"$@\" | cat; exit 1";

  /** Lists directories with a database. Includes inaccessible ones, so that they cause an error. */
  private static final String LIST =
      """
      why=$(ls -- "$1/." 2>&1 >/dev/null) || case $why in
        *'No such file or directory' | *'Not a directory') exit 0 ;;
        *) echo "$why" >&2; exit 1 ;;
      esac
      for each in "$1"/*; do
        if [ -s "$each/$2" ] || [ -L "$each/$2" ] || { [ -d "$each" ] && [ ! -x "$each" ]; }; then printf '%s/' "${each##*/}"; fi
      done
      """;

  private final List<String> sqlProgram;
  private final Map<String, String> env;
  private final Path shared;
  private final Map<String, Lock> locks = new ConcurrentHashMap<>();

  /** {@code env} is for the SQL process, and {@code shared} is the server's own database. */
  public DefaultDatabases(List<String> sqlProgram, Map<String, String> env, Path shared) {
    this.sqlProgram = List.copyOf(sqlProgram);
    this.env = Map.copyOf(env);
    this.shared = shared;
  }

  /** The directory with this OS user's databases, one subdirectory per namespace. */
  public static Path home(OsUser user) {
    return Path.of(user.home(), ".signalbox", "databases");
  }

  public Path shared() {
    return shared;
  }

  /** Where a restored database waits for its first use. */
  public Path pending(String namespace) {
    return shared
        .resolveSibling("restored")
        .resolve(Bounds.requireName("namespace", namespace))
        .resolve(FILE);
  }

  public List<String> pendingNamespaces() throws IOException {
    try (Stream<Path> all = Files.list(shared.resolveSibling("restored"))) {
      return all.filter(each -> Files.exists(each.resolve(FILE)))
          .map(each -> each.getFileName().toString())
          .sorted()
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /** The namespaces that have a database in the user's home. */
  public List<String> namespaces(OsUser user) throws IOException {
    Subprocess.Result result =
        user.requireSwitch().shell(Subprocess.SHORT, LIST, home(user).toString(), FILE).run();
    if (result.code() != 0) {
      throw new IOException(result.error());
    }
    return Stream.of(result.text().split("/", -1)).filter(Bounds::isName).toList();
  }

  /** The receiver is called on another thread, even briefly after a timeout. */
  public void read(String namespace, String owner, DatabaseFrame.Receiver to) throws IOException {
    Lock lock = lock(namespace);
    try {
      if (Files.exists(pending(namespace))) {
        send(pending(namespace), to);
      } else {
        run(asOwner(namespace, owner, "read"), Subprocess.Input.NONE, to);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Verifies a database file by reading all tables. Returns text such as "2 tables, 10 rows". */
  public String check(Path file) throws IOException {
    return run(asSelf("check", file), Subprocess.Input.NONE, (_, _) -> {});
  }

  /** Replaces the server's database from a stream. Returns its table and row counts as text. */
  public String replaceShared(Subprocess.Input frames) throws IOException {
    return run(asSelf("replace", shared), frames, (_, _) -> {});
  }

  /** Replaces a namespace's database from a stream. Returns its table and row counts as text. */
  public String replace(String namespace, String owner, Subprocess.Input frames)
      throws IOException {
    Lock lock = lock(namespace);
    try {
      String result = run(asOwner(namespace, owner, "replace"), frames, (_, _) -> {});
      discardPending(namespace);
      return result;
    } finally {
      lock.unlock();
    }
  }

  /** Durably deletes a restored copy, so that it cannot reappear and overwrite later changes. */
  public void discardPending(String namespace) throws IOException {
    Path file = pending(namespace);
    if (Files.deleteIfExists(file)) {
      Files.deleteIfExists(Path.of(DatabaseFrame.LOG.fileOf(file.toString())));
      try (FileChannel directory = FileChannel.open(file.resolveSibling("."))) {
        directory.force(true);
      }
    }
  }

  /** Moves the namespace's restored database, if any, to its OS user's home. Blocks. */
  public void installPending(String namespace, String owner) throws IOException {
    Path file = pending(namespace);
    if (!Files.exists(file)) {
      return;
    }
    Lock lock = lock(namespace);
    try {
      if (Files.exists(file)) {
        String result =
            replace(
                namespace,
                owner,
                out -> {
                  DatabaseFrame.Receiver to = DatabaseFrame.writer(out);
                  send(file, to);
                  to.accept(DatabaseFrame.END, new byte[0]);
                });
        LOG.info("event=database-restored namespace={} detail=\"{}\"", namespace, result);
      }
    } catch (IOException e) {
      throw new FileProblem(
          ErrorCode.POLICY_OS_USER_FAILED,
          "cannot move the restored database %s to the home directory of %s: %s"
              .formatted(file, owner, e.getMessage()));
    } finally {
      lock.unlock();
    }
  }

  private static void send(Path database, DatabaseFrame.Receiver to) throws IOException {
    DatabaseFrame.FILE.send(Files.newInputStream(database), to);
    Path log = Path.of(DatabaseFrame.LOG.fileOf(database.toString()));
    if (Files.exists(log)) {
      DatabaseFrame.LOG.send(Files.newInputStream(log), to);
    }
  }

  private Lock lock(String namespace) throws InterruptedIOException {
    Lock lock = locks.computeIfAbsent(namespace, _ -> new ReentrantLock());
    try {
      lock.lockInterruptibly();
      return lock;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private Subprocess asOwner(String namespace, String owner, String action) throws IOException {
    OsUser user = OsUser.resolve(owner).requireSwitch();
    if (user.home().isEmpty()) {
      throw new IOException("the OS user " + user.name() + " has no account on this machine");
    }
    Path file = home(user).resolve(namespace).resolve(FILE);
    return user.shell(TRANSFER, RUN, command(user.home(), action, file).toArray(String[]::new));
  }

  private Subprocess asSelf(String action, Path file) {
    List<String> argv = new ArrayList<>(List.of("/bin/sh", "-c", RUN, "sh"));
    argv.addAll(command(System.getProperty("user.home"), action, file));
    return new Subprocess(argv, TRANSFER);
  }

  private List<String> command(String home, String action, Path file) {
    List<String> argv =
        new ArrayList<>(
            List.of("env", "HOME=" + home, "JAVA_HOME=" + System.getProperty("java.home")));
    env.forEach((name, value) -> argv.add(name + "=" + value));
    argv.addAll(sqlProgram);
    argv.addAll(List.of("database", action, file.toString()));
    return argv;
  }

  private static String run(Subprocess child, Subprocess.Input input, DatabaseFrame.Receiver to)
      throws IOException {
    var end = new CompletableFuture<String>();
    var waitedSeconds = new AtomicInteger();
    DatabaseFrame.Receiver limited =
        (kind, data) -> {
          if (kind == DatabaseFrame.WAITING
              && waitedSeconds.incrementAndGet() > WAIT_MINUTES_MAX * 60) {
            throw new IOException("a SQL program has held it for " + WAIT_MINUTES_MAX + " minutes");
          }
          to.accept(kind, data);
        };
    Subprocess.Result result =
        child.run(input, from -> DatabaseFrame.read(from, limited).ifPresent(end::complete));
    if (!end.isDone()) {
      throw new IOException(
          result.error().isEmpty() ? "the SQL process has ended early" : result.error());
    }
    return Bounds.message(end.join()).replaceAll("\\p{Cntrl}", " ");
  }
}
