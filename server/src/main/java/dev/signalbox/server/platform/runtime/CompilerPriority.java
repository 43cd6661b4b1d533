package dev.signalbox.server.platform.runtime;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of the C2 JIT compiler's threads. After startup they use about one CPU second
 * per thousand runs. On a small, busy machine the runs need that time, and later optimization costs
 * almost nothing.
 */
public final class CompilerPriority {
  private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);
  private static final Path THREADS = Path.of("/proc/self/task");

  /** The name of the JVM's C2 compiler threads in /proc, where Linux truncates it to 15 bytes. */
  private static final String COMPILER = "C2 CompilerThre";

  private static final int PRIO_PROCESS = 0;
  private static final int NICE = 10;

  private CompilerPriority() {}

  public static void lowerOrWarn() {
    try {
      LOG.debug("event=compiler-lowered threads={}", lower());
    } catch (IOException e) {
      LOG.warn("event=compiler-not-lowered", e);
    }
  }

  /** Returns the number of threads whose priority was lowered. Does nothing except on Linux. */
  public static int lower() throws IOException {
    if (!Files.isDirectory(THREADS)) {
      return 0;
    }
    List<Integer> compilers = new ArrayList<>();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      for (Path thread : threads) {
        if (name(thread).equals(COMPILER)) {
          compilers.add(Integer.parseInt(thread.getFileName().toString()));
        }
      }
    }
    return compilers.isEmpty() ? 0 : lower(compilers);
  }

  private static String name(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).strip();
    } catch (IOException ended) {
      // The thread has exited, so its /proc file cannot be opened (ENOENT) or read (ESRCH).
      return "";
    }
  }

  // The start script enables native access. setpriority takes no pointers, so it cannot corrupt
  // memory.
  @SuppressWarnings("restricted")
  private static int lower(List<Integer> threads) {
    Linker linker = Linker.nativeLinker();
    MethodHandle setpriority =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("setpriority"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT));
    int lowered = 0;
    for (int thread : threads) {
      try {
        lowered += (int) setpriority.invokeExact(PRIO_PROCESS, thread, NICE) == 0 ? 1 : 0;
      } catch (Throwable e) {
        // invokeExact declares Throwable, but a C library call throws nothing.
        throw new IllegalStateException(e);
      }
    }
    return lowered;
  }
}
