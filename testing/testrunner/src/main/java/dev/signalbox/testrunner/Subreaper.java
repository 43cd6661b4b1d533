package dev.signalbox.testrunner;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;

/**
 * Runs a test JVM, and adopts the processes that it orphans, such as task supervisors. They stay in
 * this process tree, so {@link ProcessTree} counts their CPU time. The arguments are the command.
 */
public final class Subreaper {
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int P_ALL = 0;
  private static final int P_PID = 1;
  private static final int WEXITED = 4;
  private static final int WNOWAIT = 0x0100_0000;
  private static final int SIGINFO_BYTES = 128;
  private static final int SIGINFO_PID_OFFSET = 16;

  private Subreaper() {}

  public static void main(String[] command) throws Exception {
    MethodHandle prctl = function("prctl", JAVA_INT, JAVA_LONG);
    if (call(prctl, PR_SET_CHILD_SUBREAPER, 1L) != 0) {
      throw new IllegalStateException("this kernel does not support PR_SET_CHILD_SUBREAPER");
    }
    Process tests = new ProcessBuilder(command).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(tests)));
    ProcessTree.exitWithParent();
    Thread.ofPlatform().daemon().start(() -> reapOrphans(tests));
    System.exit(tests.waitFor());
  }

  /**
   * Peeks at each exited child before reaping it, because the JDK must reap the test JVM itself.
   */
  private static void reapOrphans(Process tests) {
    MethodHandle waitid = function("waitid", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT);
    MemorySegment info = Arena.global().allocate(SIGINFO_BYTES, Long.BYTES);
    while (call(waitid, P_ALL, 0, info, WEXITED | WNOWAIT) == 0) {
      int pid = info.get(JAVA_INT, SIGINFO_PID_OFFSET);
      if (pid == tests.pid()) {
        return;
      }
      call(waitid, P_PID, pid, info, WEXITED);
    }
  }

  /** Lets the test JVM's shutdown hooks stop its daemons. */
  private static void stop(Process tests) {
    tests.destroy();
    try {
      tests.waitFor(Fork.SHUTDOWN_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static int call(MethodHandle function, Object... arguments) {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("a call of the C library failed", e);
    }
  }

  @SuppressWarnings("restricted") // The JVM is started with --enable-native-access.
  private static MethodHandle function(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
  }
}
