package dev.signalbox.worker.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.signalbox.core.run.Usage;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;

/**
 * Bindings for libc functions that Java lacks. Each returns the C result, or the negated {@code
 * errno}. Not thread-safe, because an instance holds the {@code errno} buffer. The handles are
 * static because the JIT optimizes only constant ones.
 */
@SuppressWarnings("restricted")
public // This class is the one place where native calls are made.
final class Libc {
  public static final int ENOENT = 2;
  public static final int EINTR = 4;
  public static final int ENOEXEC = 8;
  public static final int EAGAIN = 11;
  public static final int ENOMEM = 12;
  public static final int EACCES = 13;
  public static final int ENOTDIR = 20;
  public static final int EMFILE = 24;

  public static final int O_RDONLY = 0;
  public static final int O_WRONLY = 1;
  public static final int O_RDWR = 2;
  public static final int O_CREAT = 0x40;
  public static final int O_TRUNC = 0x200;
  static final int O_NONBLOCK = 0x800;
  public static final int O_CLOEXEC = 0x80000;

  /** The value of this flag depends on the architecture: on arm64, x86's 0x10000 means O_DIRECT. */
  public static final int O_DIRECTORY =
      "aarch64".equals(System.getProperty("os.arch")) ? 0x4000 : 0x10000;

  public static final int SIGHUP = 1;
  public static final int SIGKILL = 9;
  public static final int SIGPIPE = 13;
  static final int SIGTERM = 15;
  static final int SIGCONT = 18;
  static final int SIGSTOP = 19;
  static final int WNOHANG = 1;

  /** The same on every architecture that Linux runs on. */
  static final int RLIMIT_RTTIME = 15;

  private static final int SET_FLAGS = 4;
  private static final int RUSAGE_LONGS = 18;

  private static final Linker LINKER = Linker.nativeLinker();
  private static final SymbolLookup SYMBOLS = LINKER.defaultLookup();
  private static final MemoryLayout ERRNO_LAYOUT = Linker.Option.captureStateLayout();
  private static final long ERRNO_OFFSET =
      ERRNO_LAYOUT.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  private static final MethodHandle SETSID = ints("setsid");
  private static final MethodHandle PRCTL =
      variadic("prctl", 1, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle SIGNAL = handle("signal", ADDRESS, JAVA_INT, ADDRESS);
  private static final MethodHandle OPEN =
      variadic("open", 2, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT);
  private static final MethodHandle CHDIR = ints("chdir", ADDRESS);
  private static final MethodHandle CLOSE = ints("close", JAVA_INT);
  private static final MethodHandle READ = handle("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle WRITE =
      handle("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle PWRITE =
      handle("pwrite", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle PREAD =
      handle("pread", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle LSEEK =
      handle("lseek", JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT);
  private static final MethodHandle FTRUNCATE = handle("ftruncate", JAVA_INT, JAVA_INT, JAVA_LONG);
  private static final MethodHandle FDATASYNC = ints("fdatasync", JAVA_INT);
  private static final MethodHandle FCHMOD = ints("fchmod", JAVA_INT, JAVA_INT);
  private static final MethodHandle FLOCK = ints("flock", JAVA_INT, JAVA_INT);
  private static final MethodHandle FCNTL =
      variadic("fcntl", 2, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle PIPE2 = handle("pipe2", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle SPLICE =
      handle("splice", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
  private static final MethodHandle ACCESS = handle("access", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle WAIT4 =
      handle("wait4", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, ADDRESS);
  private static final MethodHandle PRLIMIT =
      handle("prlimit", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
  private static final MethodHandle SYSCALL =
      variadic("syscall", 1, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle EPOLL_CREATE = ints("epoll_create1", JAVA_INT);
  private static final MethodHandle EPOLL_CTL =
      handle("epoll_ctl", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS);
  private static final MethodHandle EPOLL_WAIT =
      handle("epoll_wait", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT);
  private static final MethodHandle EVENTFD = ints("eventfd", JAVA_INT, JAVA_INT);
  private static final MethodHandle SOCKET = ints("socket", JAVA_INT, JAVA_INT, JAVA_INT);
  private static final MethodHandle SOCKETPAIR =
      handle("socketpair", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS);
  private static final MethodHandle BIND = handle("bind", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle LISTEN = ints("listen", JAVA_INT, JAVA_INT);
  private static final MethodHandle ACCEPT4 =
      handle("accept4", JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_INT);

  // The same numbers on every architecture that Linux runs on.
  private static final long SYS_PIDFD_SEND_SIGNAL = 424;
  private static final long SYS_PIDFD_OPEN = 434;

  private final MemorySegment state;
  private final MemorySegment words;
  private final MemorySegment rusage;

  public Libc(Arena arena) {
    state = arena.allocate(ERRNO_LAYOUT);
    words = arena.allocate(16, 8);
    rusage = arena.allocate(JAVA_LONG, RUSAGE_LONGS);
  }

  private static MethodHandle handle(String name, MemoryLayout result, MemoryLayout... arguments) {
    return LINKER.downcallHandle(
        SYMBOLS.findOrThrow(name),
        FunctionDescriptor.of(result, arguments),
        Linker.Option.captureCallState("errno"));
  }

  public static MethodHandle ints(String name, MemoryLayout... arguments) {
    return handle(name, JAVA_INT, arguments);
  }

  private static MethodHandle variadic(
      String name, int fixed, MemoryLayout result, MemoryLayout... arguments) {
    return LINKER.downcallHandle(
        SYMBOLS.findOrThrow(name),
        FunctionDescriptor.of(result, arguments),
        Linker.Option.captureCallState("errno"),
        Linker.Option.firstVariadicArg(fixed));
  }

  /** Where {@code errno} goes; the first argument of every handle. */
  public MemorySegment state() {
    return state;
  }

  public int setsid() {
    return call(() -> (int) SETSID.invokeExact(state));
  }

  public int prctl(int option, long value) {
    return call(() -> (int) PRCTL.invokeExact(state, option, value, 0L, 0L, 0L));
  }

  /** Ignores a signal from now on. */
  public void ignore(int signal) {
    MemorySegment ignore = MemorySegment.ofAddress(1);
    if (invoke(() -> ((MemorySegment) SIGNAL.invokeExact(state, signal, ignore)).address()) == -1) {
      throw new IllegalStateException("cannot ignore signal " + signal);
    }
  }

  int open(MemorySegment path, int flags, int mode) {
    return call(() -> (int) OPEN.invokeExact(state, path, flags, mode));
  }

  public int open(String path, int flags, int mode) {
    try (Arena arena = Arena.ofConfined()) {
      return open(arena.allocateFrom(path), flags, mode);
    }
  }

  /** Changes the working directory of all threads. Java's file APIs may still use the old one. */
  public int chdir(String path) {
    try (Arena arena = Arena.ofConfined()) {
      return call(() -> (int) CHDIR.invokeExact(state, arena.allocateFrom(path)));
    }
  }

  public int close(int fd) {
    return call(() -> (int) CLOSE.invokeExact(state, fd));
  }

  public long read(int fd, MemorySegment into, long count) {
    return callLong(() -> (long) READ.invokeExact(state, fd, into, count));
  }

  public long write(int fd, MemorySegment from, long count) {
    return callLong(() -> (long) WRITE.invokeExact(state, fd, from, count));
  }

  public long pwrite(int fd, MemorySegment from, long count, long offset) {
    return callLong(() -> (long) PWRITE.invokeExact(state, fd, from, count, offset));
  }

  public long pread(int fd, MemorySegment into, long count, long offset) {
    return callLong(() -> (long) PREAD.invokeExact(state, fd, into, count, offset));
  }

  /** Seeks to the end of the file and returns that offset. */
  public long seekEnd(int fd) {
    return callLong(() -> (long) LSEEK.invokeExact(state, fd, 0L, 2));
  }

  public int ftruncate(int fd, long length) {
    return call(() -> (int) FTRUNCATE.invokeExact(state, fd, length));
  }

  public int fchmod(int fd, int mode) {
    return call(() -> (int) FCHMOD.invokeExact(state, fd, mode));
  }

  public int fdatasync(int fd) {
    return call(() -> (int) FDATASYNC.invokeExact(state, fd));
  }

  /** Locks the file exclusively, or returns {@code -EAGAIN} if it is already locked. */
  public int lockExclusively(int fd) {
    return call(() -> (int) FLOCK.invokeExact(state, fd, 2 | 4));
  }

  public int fcntl(int fd, int command, int value) {
    return call(() -> (int) FCNTL.invokeExact(state, fd, command, value));
  }

  /** Makes a pipe that no child inherits; the end to read from is at [0], the other at [1]. */
  public int pipe(int[] ends) {
    int answer = call(() -> (int) PIPE2.invokeExact(state, words, O_CLOEXEC));
    MemorySegment.copy(words, JAVA_INT, 0, ends, 0, 2);
    return answer;
  }

  /** Moves bytes from a pipe to a file without copying them; never blocks. */
  public long splice(int from, int to, long count) {
    return callLong(
        () ->
            (long)
                SPLICE.invokeExact(
                    state, from, MemorySegment.NULL, to, MemorySegment.NULL, count, 1 | 2));
  }

  public int accessToExecute(MemorySegment path) {
    return call(() -> (int) ACCESS.invokeExact(state, path, 1));
  }

  /** Reaps an exited child and stores its status in {@code status[0]}. Never blocks. */
  public int waitpid(int pid, int[] status) {
    int answer = call(() -> (int) WAIT4.invokeExact(state, pid, words, WNOHANG, rusage));
    status[0] = words.get(JAVA_INT, 0);
    return answer;
  }

  /** The usage of the child that {@link #waitpid} just reaped, with its reaped children. */
  public Usage collected() {
    // The struct starts with the user and system time as seconds and microseconds, and KiB of RSS.
    long seconds = rusage.getAtIndex(JAVA_LONG, 0) + rusage.getAtIndex(JAVA_LONG, 2);
    long micros = rusage.getAtIndex(JAVA_LONG, 1) + rusage.getAtIndex(JAVA_LONG, 3);
    return new Usage(
        rusage.getAtIndex(JAVA_LONG, 4) * 1024,
        seconds * 1_000 + Math.ceilDiv(micros, 1_000),
        false);
  }

  /** Sets a soft limit of this process. */
  int setSoftLimit(int resource, long value) {
    int read = call(() -> (int) PRLIMIT.invokeExact(state, 0, resource, MemorySegment.NULL, words));
    words.set(JAVA_LONG, 0, value);
    return read < 0
        ? read
        : call(() -> (int) PRLIMIT.invokeExact(state, 0, resource, words, MemorySegment.NULL));
  }

  public int pidfdOpen(int pid) {
    return (int) syscall(SYS_PIDFD_OPEN, pid, 0, 0);
  }

  public int pidfdSignal(int pidfd, int signal) {
    return (int) syscall(SYS_PIDFD_SEND_SIGNAL, pidfd, signal, 0);
  }

  private long syscall(long number, long a, long b, long c) {
    return callLong(() -> (long) SYSCALL.invokeExact(state, number, a, b, c, 0L));
  }

  int epollCreate() {
    return call(() -> (int) EPOLL_CREATE.invokeExact(state, O_CLOEXEC));
  }

  int epollControl(int epoll, int operation, int fd, MemorySegment event) {
    return call(() -> (int) EPOLL_CTL.invokeExact(state, epoll, operation, fd, event));
  }

  int epollWait(int epoll, MemorySegment events, int count, int timeoutMs) {
    return call(() -> (int) EPOLL_WAIT.invokeExact(state, epoll, events, count, timeoutMs));
  }

  public int eventfd() {
    return call(() -> (int) EVENTFD.invokeExact(state, 0, O_CLOEXEC | O_NONBLOCK));
  }

  /** Creates a non-blocking Unix domain socket. */
  public int unixSocket() {
    return call(() -> (int) SOCKET.invokeExact(state, 1, 1 | O_CLOEXEC | O_NONBLOCK, 0));
  }

  /** Creates a close-on-exec socket pair. Only {@code ends[0]} is non-blocking. */
  public int socketPair(int[] ends) {
    int answer = call(() -> (int) SOCKETPAIR.invokeExact(state, 1, 1 | O_CLOEXEC, 0, words));
    MemorySegment.copy(words, JAVA_INT, 0, ends, 0, 2);
    return answer < 0 ? answer : nonBlocking(ends[0]);
  }

  public int nonBlocking(int fd) {
    return fcntl(fd, SET_FLAGS, O_NONBLOCK);
  }

  public int bind(int fd, MemorySegment address) {
    return call(() -> (int) BIND.invokeExact(state, fd, address, (int) address.byteSize()));
  }

  public int listen(int fd) {
    return call(() -> (int) LISTEN.invokeExact(state, fd, 16));
  }

  public int accept(int fd) {
    return call(
        () ->
            (int)
                ACCEPT4.invokeExact(
                    state, fd, MemorySegment.NULL, MemorySegment.NULL, O_CLOEXEC | O_NONBLOCK));
  }

  private int call(Call call) {
    return (int) callLong(call);
  }

  /** Returns the result, or the negated errno if the result is -1. */
  private long callLong(Call call) {
    long result = invoke(call);
    return result == -1 ? -state.get(JAVA_INT, ERRNO_OFFSET) : result;
  }

  public interface Call {
    long run() throws Throwable;
  }

  /** A method handle declares {@link Throwable}, but throws only if its signature is wrong. */
  public static long invoke(Call call) {
    try {
      return call.run();
    } catch (Throwable e) {
      throw new IllegalStateException("a call of the C library failed", e);
    }
  }
}
