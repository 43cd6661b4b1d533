package dev.signalbox.worker.supervisor;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.worker.output.PipeReader;
import dev.signalbox.worker.output.Sink;
import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.Poller;
import dev.signalbox.worker.posix.ProcessKiller;
import dev.signalbox.worker.posix.ProcessTable;
import dev.signalbox.worker.posix.Timers;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.BooleanSupplier;

/**
 * The supervisor's main class. One event loop thread does all non-blocking work.
 *
 * <p>Usage: {@code signalbox keeper DIRECTORY [--idle-ms N]}. It exits after N ms without a client
 * or a running attempt.
 */
public final class SupervisorMain {
  /** The exit code when another supervisor has the directory. */
  public static final int EXIT_LOCKED = 75;

  private static final long IDLE_MS_DEFAULT = 10_000;
  private static final int STARTERS = 3;
  private static final int SYNCERS = 2;

  /** File descriptors per attempt: stdout, stderr, stdin, the output file and the pidfd. */
  private static final int ATTEMPT_FILES = 5;

  /** Descriptors for the JVM, for spawning, scanning and killing, and for idle processes. */
  private static final int RESERVED_FILES = 64;

  private static final int PR_SET_CHILD_SUBREAPER = 36;

  /** The supervisor's directory, even if it has been moved. */
  private static final Path HERE = Path.of("/proc/self/cwd");

  private final Arena arena = Arena.global();
  private final Libc libc = new Libc(arena);
  private final Path directory;
  private final long idleMs;

  private SupervisorMain(Path directory, long idleMs) {
    this.directory = directory;
    this.idleMs = idleMs;
  }

  public static void main(String[] args) throws IOException {
    boolean known = args.length == 1 || (args.length == 3 && args[1].equals("--idle-ms"));
    if (!known || args[0].startsWith("-")) {
      System.err.println("usage: keeper DIRECTORY [--idle-ms N]");
      System.exit(2);
    }
    long idleMs = args.length == 3 ? Long.parseLong(args[2]) : IDLE_MS_DEFAULT;
    Thread.setDefaultUncaughtExceptionHandler(SupervisorMain::stop);
    System.exit(new SupervisorMain(Path.of(args[0]).toAbsolutePath().normalize(), idleMs).run());
  }

  /** Exits when any thread fails. Kills the tasks too, as nothing would enforce their lease. */
  private static void stop(Thread thread, Throwable failure) {
    try {
      System.err.println(
          ErrorCode.EXEC_SUPERVISOR_FAILED.message(
              "the task supervisor is stopping after an internal error in thread "
                  + thread.getName()));
      failure.printStackTrace(System.err);
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }

  private int run() throws IOException {
    detachFromServer();
    SupervisorDirectory.create(directory);
    // Use relative paths, so that the directory can be moved together with the output files.
    libc.chdir(directory.toString());
    int lock = libc.open("keeper.lock", Libc.O_RDWR | Libc.O_CREAT | Libc.O_CLOEXEC, 0600);
    if (lock < 0 || libc.lockExclusively(lock) < 0) {
      System.err.println("task supervisor: another instance is using " + directory);
      return EXIT_LOCKED;
    }
    Poller poller = new Poller(arena);
    Timers timers = new Timers();
    int wakeup = libc.eventfd();
    Supervisor.Threads threads = threads(wakeup);
    MemorySegment word = arena.allocate(JAVA_LONG);
    poller.add(wakeup, Poller.IN, () -> libc.read(wakeup, word, 8));
    Journal journal = new Journal(arena, HERE.resolve(SupervisorDirectory.JOURNAL));
    Recovery.Past past = Recovery.read(journal.replay());
    String incarnation = SupervisorDirectory.incarnation(HERE);
    // Compare by prefix, because version 2 of the supervisor recorded only the boot id.
    boolean same = !past.incarnation().isEmpty() && incarnation.startsWith(past.incarnation());
    PipeReader.Shared shared =
        new PipeReader.Shared(
            libc,
            poller,
            timers,
            arena.allocate(Sink.BUFFER_BYTES),
            libc.open("/dev/null", Libc.O_WRONLY | Libc.O_CLOEXEC, 0));
    Supervisor supervisor =
        new Supervisor(
            new Supervisor.Tools(
                shared,
                threads,
                journal,
                new ProcessKiller(arena, timers),
                Files.readString(Path.of("/proc/sys/kernel/random/uuid")).strip()),
            incarnation,
            attemptsMax());
    supervisor.recover(past.attempts(), same);
    Lease lease = new Lease(timers, supervisor::loseAll, BootClock::nanos);
    ControlSocket socket = new ControlSocket(arena, poller, supervisor, lease, listen());
    BooleanSupplier needed =
        () -> socket.hasClient() || supervisor.live() > 0 || lease.hasPendingRequests();
    loop(poller, timers, threads, socket, needed);
    Files.deleteIfExists(HERE.resolve(SupervisorDirectory.SOCKET));
    return 0;
  }

  private void loop(
      Poller poller,
      Timers timers,
      Supervisor.Threads threads,
      ControlSocket socket,
      BooleanSupplier needed) {
    long idleSinceNs = System.nanoTime();
    while (true) {
      threads.starters().collect();
      threads.syncers().collect();
      timers.run();
      socket.flush();
      boolean idle = !needed.getAsBoolean();
      if (!idle) {
        idleSinceNs = System.nanoTime();
      }
      long idleLeftMs = idleMs - (System.nanoTime() - idleSinceNs) / 1_000_000;
      if (idle && idleLeftMs <= 0) {
        return;
      }
      int sleepMs = timers.sleepMs();
      int idleSleepMs = (int) Math.min(idleLeftMs + 1, 60_000);
      poller.poll(idle && (sleepMs < 0 || sleepMs > idleSleepMs) ? idleSleepMs : sleepMs);
    }
  }

  /** Leaves the server's session, to escape signals to its terminal or process group. */
  private void detachFromServer() {
    // This fails harmlessly if the process already has its own session.
    libc.setsid();
    libc.ignore(Libc.SIGHUP);
    libc.ignore(Libc.SIGPIPE);
    if (libc.prctl(PR_SET_CHILD_SUBREAPER, 1) < 0) {
      throw new IllegalStateException(
          "the kernel does not support subreapers; Linux 3.4 or later is required");
    }
    // Occupy descriptors 0 to 2, so that no pipe gets one of those numbers.
    while (libc.open("/dev/null", Libc.O_RDWR, 0) <= 2) {}
  }

  private Supervisor.Threads threads(int wakeup) {
    int devNull = libc.open("/dev/null", Libc.O_RDONLY | Libc.O_CLOEXEC, 0);
    ThreadLocal<Libc> perThread = ThreadLocal.withInitial(() -> new Libc(arena));
    MemorySegment one = arena.allocate(JAVA_LONG);
    one.set(JAVA_LONG, 0, 1);
    Runnable wake = () -> perThread.get().write(wakeup, one, 8);
    return new Supervisor.Threads(
        new BlockingThreads(STARTERS, devNull, wake), new BlockingThreads(SYNCERS, devNull, wake));
  }

  /** Limits attempts by the available descriptors, because killing a process also needs one. */
  private int attemptsMax() {
    long files = new ProcessTable(arena).openFiles((int) ProcessHandle.current().pid());
    return files == 0
        ? Integer.MAX_VALUE
        : Math.clamp((files - RESERVED_FILES) / ATTEMPT_FILES, 1, Integer.MAX_VALUE);
  }

  private int listen() throws IOException {
    Path socket = HERE.resolve(SupervisorDirectory.SOCKET);
    Files.deleteIfExists(socket);
    int fd = libc.unixSocket();
    byte[] path = socket.toString().getBytes(StandardCharsets.UTF_8);
    MemorySegment address = arena.allocate(2L + path.length + 1);
    address.set(JAVA_SHORT, 0, (short) 1);
    MemorySegment.copy(path, 0, address, JAVA_BYTE, 2, path.length);
    int answer = libc.bind(fd, address);
    answer = answer < 0 ? answer : libc.listen(fd);
    if (answer < 0) {
      throw new IOException("cannot listen at " + socket + ", errno " + -answer);
    }
    Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    return fd;
  }
}
